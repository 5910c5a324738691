import { describe, expect, test } from '@jest/globals';
import {
  array,
  assert,
  constantFrom,
  nat,
  property,
  tuple,
} from '../../../../test/support/fastCheck.ts';
import type { Choices } from '../types.ts';
import { importAurora } from './file.ts';

const read = (text: string, choices: Choices = {}) =>
  importAurora('job.aurora', { role: 'shop', image: 'base:1', ...choices }, () => text)[0];

const PROFILE = `
import os
from getpass import getuser

class Profile(Struct):
  """The values of one deployment."""
  version = Required(String)

  owner = Default(String, getuser())
  archive = Default(String, 'cart-{{version}}.tgz')
  ram = Default(Integer, 2**6*MB)
  hosts = Default(Map(String, String), {'eu': 'db-%d' % 1})
  tags = List(String)
unpack = Process(name = 'cart', cmdline = 'get {{p.archive}} {{p.hosts[{{zone}}]}} {{&kept}}')
task = SequentialTask(processes = [unpack.bind(zone = 'eu')], resources = Resources(cpu = 1, ram = '{{p.ram}}'))
job = Service(role = '{{p.owner}}', task = task, instances = int(os.environ.get('COUNT', '12')))
jobs = []
jobs.append(job.bind(zone = 'us').bind(p = Profile(version = '7')))
`;

describe('a Struct', () => {
  test('fills in names with its values and defaults, from the nearest scope', () => {
    expect(read(PROFILE)?.object).toMatchObject({
      metadata: { name: 'cart' },
      spec: {
        template: {
          command: ['/bin/sh', '-c', 'get cart-7.tgz db-1 {{kept}}'],
          resources: { mem: '64Mi' },
        },
      },
    });
  });

  test('reports a required field without a value, and a field that it lacks', () => {
    expect(read(PROFILE.replace("version = '7'", ''))?.problems).toEqual([
      expect.stringContaining('--bind NAME=VALUE: version'),
    ]);
    expect(() => read(PROFILE.replace("version = '7'", "verison = '7'"))).toThrow(
      'job.aurora:18: Profile has no field verison',
    );
  });
});

describe('the environment', () => {
  test('is replaced by --role and by the defaults in the file, with notes', () => {
    expect(read(PROFILE)).toMatchObject({
      object: { spec: { role: 'shop', instances: 12 } },
      notes: [
        expect.stringContaining('COUNT, and its default "12"'),
        expect.stringContaining('became shop'),
      ],
    });
  });

  test('is set by --bind, as are the fields of a profile', () => {
    expect(read(PROFILE, { bind: { USER: 'ann', COUNT: '2', 'p.ram': '1GB' } })).toMatchObject({
      object: { spec: { role: 'ann', instances: 2, template: { resources: { mem: '1024Mi' } } } },
      notes: [],
    });
  });

  test('is asked for if nothing replaces it', () => {
    const text = "jobs = [Job(task = SimpleTask('a', os.environ['HOME'] + getpass.getuser()))]";
    expect(read(text, { role: '*' })?.problems).toEqual([expect.stringContaining(': HOME, USER')]);
  });
});

test.each([
  ['nested brackets', `a = ${'['.repeat(5000)}`, ':1: brackets are nested more than 50'],
  ['nested names', `a = 1\n${'a = [a]\n'.repeat(99)}jobs = [Job(x = a)]`, 'nested more than 50'],
  ['a string that doubles', `a = 'x'\n${'a += a\n'.repeat(99)}`, ':19: a string has more than'],
  ['a list that doubles', `a = [1]\n${'a += a\n'.repeat(99)}`, 'more than 2,000,000 values'],
  [
    'names in a cycle',
    "jobs = [Job(name = '{{a}}').bind(a = '{{b}}', b = '{{a}}')]",
    'jobs[0]: {{a}}, {{b}} refer to each other',
  ],
])('refuses %s', (_what, text, message) => {
  expect(() => read(text)).toThrow(message);
});

test('a damaged file is converted, or refused with its name', () => {
  const words = PROFILE.split(/\b|(?=\W)/);
  const others = ['None', '__proto__', 'constructor', 'order', 'Tasks.concat', '1e999', '\\', ''];
  const edit = tuple(nat(words.length), constantFrom(...words, ...others));
  const outcome = (text: string): string => {
    try {
      return JSON.stringify([read(text)]);
    } catch (error) {
      return (error as Error).message;
    }
  };
  assert(
    property(array(edit, { minLength: 1, maxLength: 3 }), (edits) => {
      const changes = new Map(edits);
      const text = words.map((word, index) => changes.get(index) ?? word).join('');
      expect(outcome(text)).toMatch(/^(\[|job\.aurora)/);
    }),
    { numRuns: 300 },
  );
});

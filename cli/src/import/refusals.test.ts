import { expect, test } from '@jest/globals';
import { importMarathon } from './marathon.ts';

const image = (name: string) => ({ container: { docker: { image: name } } });
const labels = Object.fromEntries(Array.from({ length: 33 }, (_, index) => [`a${index}`, 'b']));

test.each([
  ['its name has $STAGE', { id: '/$STAGE/web' }],
  ['its image has {{tag}}', image('web:{{tag}}')],
  ['spec.template.image "Web:1": must be an image reference', image('Web:1')],
  ['spec.role "a b"', { role: 'a b' }],
  ['containerPort 70000: must be from 1 to 65535', { ports: [70_000] }],
  ['limit 1.5: must be of type integer', { constraints: [['hostname', 'MAX_PER', '1.5']] }],
  ['must not list "a" twice', { constraints: [['hostname', 'LIKE', 'a|a']] }],
  ['command[2]: must have 0 to 32768 characters', { cmd: 'a'.repeat(40_000) }],
  ['labels: must have at most 32 entries', { labels }],
  ['labels are set by Mezzo', { labels: { 'mezzo.dev/job': 'a' } }],
  ['spec.template.resources', { cpus: 0, mem: 0, disk: 1 }],
  ['must have resources', { cpus: 0, mem: 0 }],
])('a job is not written: %s', (problem, app) => {
  expect(importMarathon({ id: 'web', ...app }, { role: '*', image: 'web:1' })).toMatchObject([
    { object: undefined, problems: [expect.stringContaining(problem)] },
  ]);
});

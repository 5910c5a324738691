import { expect, test } from '@jest/globals';
import type { ActivityEntry } from '../../wire.ts';
import { searchFor } from './activitySearch.ts';

const JOB = 'ServiceJob/shop/checkout';
const KNOWN = {
  agents: new Map([['node-7', {}]]),
  roles: new Map(['eng', 'eng/web', 'eng/web/a'].map((role) => [role, {}])),
  jobs: new Map([[JOB, { role: 'eng/web' }]]),
};
const BLANK = { namespace: '', subject: '', job: '', role: '', message: '', details: {} };
const OF_JOB = { namespace: 'shop', job: JOB };
const ENTRIES = {
  node: { subject: 'node-7' },
  task: { ...OF_JOB, subject: 'id', role: 'eng/web', details: { pod: 'c-0-0', agent: 'node-7' } },
  event: { ...OF_JOB, subject: 'checkout', message: 'preempted c-0-0 on node-7; try later' },
  quota: { subject: 'limits', role: 'eng/web/a' },
  other: { subject: 'node-77', role: 'engine', message: 'on node-77', details: { agent: 'gone' } },
};

test.each([
  ['node-7', 'node task event'],
  ['node:node-7', 'node task event'],
  ['node:gone', 'other'],
  ['eng', 'task event quota'],
  [' role:eng/web ', 'task event quota'],
  ['eng/web', 'task event quota'],
  ['eng/web/a', 'quota'],
  ['shop/checkout', 'task event'],
  ['shop/c-0-0', 'task'],
  [JOB, 'task event'],
  ['limits', 'quota'],
  ['', 'node task event quota other'],
])('the search %j finds the entries: %s', (text, names) => {
  const { parameters, isFound } = searchFor(text, KNOWN);
  const found = Object.entries(ENTRIES).filter(([, own]) => {
    const entry = { ...BLANK, ...own } as ActivityEntry;
    const isRead = Object.entries(parameters).every(
      ([name, value]) => entry[name as 'job'] === value,
    );
    return isRead && isFound(entry);
  });
  expect(found.map(([name]) => name).join(' ')).toBe(names);
});

test.each([
  [JOB, { job: JOB }],
  ['shop/checkout', { namespace: 'shop' }],
  ['checkout', { subject: 'checkout' }],
])('the search %s uses an index of the journal', (text, parameters) => {
  expect(searchFor(text, KNOWN).parameters).toEqual(parameters);
});

test.each(['role:', 'node:', 'shop/', '/', 'a//b', 'state:failed', 'x'.repeat(600)])(
  'a search that cannot be read says what to write (%#)',
  (text) => {
    expect(() => searchFor(text, KNOWN)).toThrow(/write a name/);
  },
);

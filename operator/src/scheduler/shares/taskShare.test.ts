import { expect, test } from '@jest/globals';
import { taskShareOf } from './taskShare.ts';

const AGENTS = [{ total: { cpus: 4000, mem: 8000 } }, { total: { cpus: 4000 } }];

test.each([
  ['nothing', 'eng', [], '0.0%'],
  [
    'the largest over all resources',
    'eng',
    [{ role: 'eng', resources: { cpus: 1000, mem: 4000 } }],
    '50.0%',
  ],
  [
    'includes sub-roles but not sibling roles',
    'eng',
    [
      { role: 'eng/web', resources: { cpus: 1000 } },
      { role: 'engine', resources: { cpus: 4000 } },
    ],
    '12.5%',
  ],
  [
    'ignores resources that no node has',
    'eng',
    [{ role: 'eng', resources: { 'example.com/gone': 1000 } }],
    '0.0%',
  ],
])('the share of a role: %s', (_what, role, tasks, share) => {
  expect(taskShareOf(role, tasks, AGENTS)).toBe(share);
});

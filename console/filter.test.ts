import { expect, test } from '@jest/globals';
import { durationOf, matcherOf, parseFilter } from './filter.ts';
import { FILTER_TABLES } from './filterTables.ts';

const NOW = 1_000_000_000;
const taskOf = (task: string, more: object = {}) => ({
  task,
  framework: 'mezzo-jobs',
  role: 'eng/web',
  job: 'ServiceJob/shop/checkout',
  instance: 3,
  generation: 0,
  agent: 'node-1',
  tier: 'production',
  priority: 0,
  state: 'RUNNING',
  reason: '',
  message: '',
  created: NOW - 3_600_000,
  resources: {},
  revocable: {},
  ...more,
});
const TASKS = [
  taskOf('shop/checkout-3-0'),
  taskOf('shop/checkout-4-0', { state: 'FAILED', message: 'exit code 1' }),
  taskOf('ml/train-0-0', { role: 'engine', state: 'LOST', created: NOW - 60_000 }),
];

test.each<[string, readonly number[]]>([
  ['', [0, 1, 2]],
  ['checkout', [0, 1]],
  ['CHECKOUT exit', [1]],
  ['role:eng', [0, 1]],
  ['role:eng/web state:failed', [1]],
  ['state:failed,lost', [1, 2]],
  ['-state:running', [1, 2]],
  ['-checkout', [2]],
  ['older:5m', [0, 1]],
  ['younger:5m', [2]],
  ['namespace:ml', [2]],
  ['"exit code 1"', [1]],
  ['instance:3 job:shop/checkout', [0, 1, 2]],
])('the filter %j finds %j', (text, found) => {
  const filter = parseFilter(text, FILTER_TABLES.tasks);
  expect(filter.faults).toEqual([]);
  const matches = matcherOf(filter, FILTER_TABLES.tasks, NOW);
  expect(TASKS.flatMap((row, index) => (matches(row) ? [index] : []))).toEqual(found);
});

test.each([
  ['rolle:eng', /^rolle: is not a field of this table; use role, state/],
  ['constructor:x', /^constructor: is not a field of this table/],
  ['older:soon', /older:soon is not a duration/],
  ['state:', /^state: is incomplete/],
  ['role:', /^role: is incomplete/],
  ['-role:,', /^-role:, is incomplete/],
  ['-', /^- is incomplete/],
  ['""', /^"" is incomplete/],
  ['reason:"', /^reason:" lacks its closing quote/],
  ['-"exit code', /^-"exit code lacks its closing quote/],
  ['state:faild', /^state:faild is not a state; use failed, lost, node-silent, /],
  ['-state:lost,faild', /^-state:lost,faild is not a state/],
])('%s cannot be read, so the filter selects nothing and says why', (text, fault) => {
  for (const whole of [text, `checkout ${text}`]) {
    const filter = parseFilter(whole, FILTER_TABLES.tasks);
    expect(TASKS.filter(matcherOf(filter, FILTER_TABLES.tasks, NOW))).toEqual([]);
    expect(filter.faults).toEqual([expect.stringMatching(fault)]);
  }
});

test('parses durations and requires a unit', () => {
  expect(['90s', '2h30m', '1w', '5', 'm', ''].map(durationOf)).toEqual([
    90_000,
    9_000_000,
    604_800_000,
    undefined,
    undefined,
    undefined,
  ]);
});

const agent = (name: string, cpus: number, gib: number) => ({
  agent: name,
  capacity: { cpus: 8_000, mem: 64 * 2 ** 30 },
  lent: {},
  tasks: 1,
  allocated: { cpus: 8_000 - cpus, mem: (64 - gib) * 2 ** 30 },
  revocable: {},
  offered: {},
});

test.each([
  ['cpus:2', ['a', 'b']],
  ['cpus:500m', ['a', 'b', 'c']],
  ['-cpus:2', ['c']],
  ['cpus:2 mem:16Gi', ['b']],
  ['mem:16g', ['b', 'c']],
  ['gpus:1', []],
])('%s finds agents with at least that much unallocated capacity', (text, found) => {
  const filter = parseFilter(text, FILTER_TABLES.agents);
  const matches = matcherOf(filter, FILTER_TABLES.agents, NOW);
  const agents = [agent('a', 4_000, 8), agent('b', 2_000, 16), agent('c', 500, 64)];
  expect(agents.filter(matches).map((row) => row.agent)).toEqual(found);
  expect(parseFilter('cpus:many', FILTER_TABLES.agents).faults).toEqual([
    'cpus:many is not an amount; write 4, 0.5 or 64Gi',
  ]);
});

test('the state filter matches a job if any of its instances is in that state', () => {
  const filter = parseFilter('state:throttled', FILTER_TABLES.jobs);
  const job = {
    job: 'ServiceJob/shop/checkout',
    role: 'eng',
    tier: 'production',
    priority: 0,
    paused: false,
    tasks: 0,
    allocated: {},
    revocable: {},
  };
  const matches = matcherOf(filter, FILTER_TABLES.jobs, NOW);
  expect(matches({ ...job, counts: { desired: 2, throttled: 1 } })).toBe(true);
  expect(matches({ ...job, counts: { desired: 2, throttled: 0 } })).toBe(false);
});

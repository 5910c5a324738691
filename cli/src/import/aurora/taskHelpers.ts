import type { Budget } from './budget.ts';
import { interpolated } from './mustache.ts';
import {
  type Call,
  type Entries,
  isStruct,
  itemsOf,
  memberOf,
  plainOf,
  type Struct,
  structOf,
  type Value,
  ValueError,
} from './values.ts';

/** Aurora's functions that build tasks. Source: `thermos/config/schema_helpers.py`. */

export const TASK = structOf('Task', { name: '{{processes[0].name}}' });

const taskOf = (fields: Entries): Struct => structOf('Task', { ...TASK.fields, ...fields });

const GB = 2 ** 30;
const DEFAULT_FINALIZATION_SECONDS = 30;

/** Implements `order(a, b)`, which takes processes or their names. */
export function order(processes: readonly Value[], budget: Budget): readonly Struct[] {
  budget.spend(processes.length);
  const names = processes.map((process) => {
    if (typeof process === 'string') return process;
    if (isStruct(process)) return interpolated(process, budget).fields['name'];
    throw new ValueError('order() takes processes or their names');
  });
  return [structOf('Constraint', { order: names })];
}

export function simpleTask({ positional, named }: Call): Struct {
  const [name = named['name'], cmdline = named['command']] = positional;
  return taskOf({
    name,
    processes: [structOf('Process', { name, cmdline })],
    resources: structOf('Resources', { cpu: 1, ram: GB, disk: GB }),
  });
}

/** Implements `SequentialTask(…)` and `Tasks.sequential(task)`. */
export function sequentialTask({ positional: [given], named }: Call, budget: Budget): Struct {
  const task = isStruct(given) ? given : taskOf(named);
  const { processes, constraints } = task.fields;
  if (itemsOf(constraints).length > 0)
    throw new ValueError('a SequentialTask cannot have constraints: make it a Task');
  return { ...task, fields: { ...task.fields, constraints: order(itemsOf(processes), budget) } };
}

type Fold = (a: number, b: number) => number;
const sum: Fold = (a, b) => a + b;
const max: Fold = (a, b) => Math.max(a, b);

/** `combine` runs tasks in parallel, and `concat` runs them in sequence. */
const MERGES = {
  combine: { resources: sum, wait: max, isOrdered: false },
  concat: { resources: max, wait: sum, isOrdered: true },
} as const;

/** Merges tasks into one. The name and the limits come from the last task. */
export function mergedTask(how: keyof typeof MERGES, call: Call, budget: Budget): Struct {
  const given = call.positional.filter(isStruct);
  const last = given.at(-1);
  if (last === undefined || given.length < call.positional.length)
    throw new ValueError(`Tasks.${how}() takes tasks`);
  const tasks = given.map((task) => interpolated(task, budget).fields);
  const { resources, wait, isOrdered } = MERGES[how];
  const total = (fold: Fold, read: (task: Entries) => Value): number =>
    tasks.map((task) => numberOf(read(task))).reduce(fold, 0);
  const amounts = ['cpu', 'ram', 'disk', 'gpu'].map(
    (name) => [name, total(resources, (task) => memberOf(task['resources'], name) ?? 0)] as const,
  );
  const stages = tasks.map((task) => itemsOf(task['processes']));
  const fields = {
    ...last.fields,
    processes: distinct(stages.flat()),
    constraints: [
      ...tasks.flatMap((task) => itemsOf(task['constraints'])),
      ...(isOrdered ? ordersBetween(stages, budget) : []),
    ],
    resources: structOf('Resources', Object.fromEntries(amounts)),
    finalization_wait: total(
      wait,
      (task) => task['finalization_wait'] ?? DEFAULT_FINALIZATION_SECONDS,
    ),
    ...call.named,
  };
  return { ...last, fields };
}

function numberOf(value: Value): number {
  const number = typeof value === 'string' ? Number(value) : value;
  if (typeof number === 'number' && !Number.isNaN(number)) return number;
  throw new ValueError(
    `tasks can be merged only if their amounts are numbers, and ${JSON.stringify(plainOf(value))} is not: bind it to its task`,
  );
}

const distinct = (processes: readonly Value[]): readonly Value[] => [
  ...new Map(processes.map((process) => [JSON.stringify(plainOf(process)), process])).values(),
];

/** Orders every process of a stage after every process of the stage before it. */
function ordersBetween(stages: readonly (readonly Value[])[], budget: Budget): readonly Struct[] {
  const names = stages.map((stage) => stage.map((process) => memberOf(process, 'name')));
  return names.flatMap((stage, index) =>
    (names[index - 1] ?? []).flatMap((earlier) => {
      budget.spend(stage.length);
      return stage.flatMap((later) => (earlier === later ? [] : order([earlier, later], budget)));
    }),
  );
}

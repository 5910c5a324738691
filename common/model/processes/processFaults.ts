import { MAX_PROCESSES, type Plan, type Process, type ProcessTemplate, planOf } from './plan.ts';
import { play } from './play.ts';

/**
 * The orders that are not allowed. `cel` states the same condition for the API server, where `p`
 * follows `q`.
 */
export const FORBIDDEN_ORDERS: readonly {
  readonly applies: (follower: Process, leader: Process) => boolean;
  readonly cel: string;
  readonly message: string;
}[] = [
  {
    applies: (_follower, leader) => leader.daemon,
    cel: 'q.daemon',
    message: 'follows a daemon, which never finishes; remove the daemon from its after',
  },
  {
    applies: (follower, leader) => leader.ephemeral && !follower.ephemeral,
    cel: 'q.ephemeral && !p.ephemeral',
    message:
      'follows an ephemeral process, which the task does not wait for; make both ephemeral, or neither',
  },
  {
    applies: (follower, leader) => leader.final !== follower.final,
    cel: 'q.final != p.final',
    message:
      'mixes final and ordinary processes in one order; remove the entry from its after, as final processes always run last',
  },
];

/** Messages that the API server's rules use too. */
export const PROCESS_MESSAGES = {
  repeated: 'is listed twice; give each process its own name',
  unknown: 'follows a process that does not exist; correct its after',
  unordered:
    'follows a process that is not listed before it; move that process up or, if they form a cycle, remove one entry from after',
  finalDaemon: 'is a final daemon, which would never finish; remove daemon or final',
  noOrdinary:
    'at least one process must be neither ephemeral nor final, or the task ends as it starts',
  starving:
    'runner.maxConcurrency must be above the number of daemons, which could otherwise keep the other processes from running',
} as const;

/** The plan is one environment variable, for which Linux allows 128 KiB. */
const MAX_PLAN_KIB = 120;

const naming = (processes: readonly Process[], message: string): string[] =>
  processes.map(({ name }) => `process ${name} ${message}`);

const indexIn = (processes: readonly Process[], name: string): number =>
  processes.findIndex((spec) => spec.name === name);

/** The checks of a plan. Each may assume that the earlier ones have passed. */
const CHECKS: readonly ((plan: Plan) => string[])[] = [
  ({ processes: { length } }) =>
    length > MAX_PROCESSES ? [`a task has at most ${MAX_PROCESSES} processes, not ${length}`] : [],
  ({ processes }) =>
    naming(
      processes.filter(({ name }, index) => indexIn(processes, name) < index),
      PROCESS_MESSAGES.repeated,
    ),
  ({ processes }) =>
    naming(
      processes.filter(({ after }) => after.some((name) => indexIn(processes, name) < 0)),
      PROCESS_MESSAGES.unknown,
    ),
  forbiddenOrders,
  ({ processes }) =>
    naming(
      processes.filter(({ final, daemon }) => final && daemon),
      PROCESS_MESSAGES.finalDaemon,
    ),
  ({ processes }) =>
    processes.every(({ final, ephemeral }) => final || ephemeral)
      ? [PROCESS_MESSAGES.noOrdinary]
      : [],
  cycles,
  ({ processes }) =>
    naming(
      processes.filter(({ after }, index) =>
        after.some((name) => indexIn(processes, name) >= index),
      ),
      PROCESS_MESSAGES.unordered,
    ),
  starvation,
  (plan) =>
    new TextEncoder().encode(JSON.stringify(plan)).length > MAX_PLAN_KIB * 1024
      ? [
          `the commands are longer than ${MAX_PLAN_KIB} KiB together; mount long scripts from a ConfigMap`,
        ]
      : [],
];

/** Returns the faults that the first failing check finds in a template's processes. */
export function processFaults(template: ProcessTemplate): string[] {
  if (template.processes === undefined) return [];
  const plan = planOf(template);
  for (const check of CHECKS) {
    const faults = check(plan);
    if (faults.length > 0) return faults;
  }
  return [];
}

function forbiddenOrders({ processes }: Plan): string[] {
  return FORBIDDEN_ORDERS.flatMap(({ applies, message }) =>
    naming(
      processes.filter((follower) =>
        processes.some(
          (leader) => follower.after.includes(leader.name) && applies(follower, leader),
        ),
      ),
      message,
    ),
  );
}

/** Finds the processes that the planner never starts, although every run succeeds. */
function cycles(plan: Plan): string[] {
  const plain = { daemon: false, ephemeral: false, final: false };
  const processes = plan.processes.map((spec) => ({ ...spec, ...plain }));
  const { state } = play({ ...plan, processes }, { run: () => ({ durationMs: 0 }), untilMs: 0 });
  const stuck = state.processes
    .filter(({ runs }) => runs.length === 0)
    .map(({ spec }) => spec.name);
  return stuck.length === 0
    ? []
    : [`a cycle keeps ${stuck.join(', ')} from starting; remove one entry from after`];
}

function starvation({ processes, maxConcurrency }: Plan): string[] {
  const ordinary = processes.filter(({ final }) => !final);
  const isLimited = maxConcurrency > 0 && ordinary.length > maxConcurrency;
  return isLimited && ordinary.filter(({ daemon }) => daemon).length >= maxConcurrency
    ? [PROCESS_MESSAGES.starving]
    : [];
}

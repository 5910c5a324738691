import { parseQuantity } from '../../../common/schema/quantity.ts';
import { isCheckTrue, isTooSmall } from './checks.ts';
import {
  type Agent,
  type Cluster,
  isOpen,
  type Job,
  type Resource,
  waitingCount,
} from './cluster.ts';
import type { Finding } from './finding.ts';
import {
  faultsOn,
  freeRoom,
  legalPreemption,
  refusingBudgets,
  waysToMakeRoom,
} from './reference.ts';

/** A statement that a summary may contain. `isTrue` receives the groups of the pattern. */
interface Claim {
  readonly name: string;
  readonly pattern: RegExp;
  readonly isTrue: (cluster: Cluster, job: Job, ...groups: string[]) => boolean;
}

const hasFault = (cluster: Cluster, job: Job, code: string): boolean =>
  cluster.agents.some((agent) => faultsOn(cluster, job, agent).includes(code));

/** Returns the budgets that stand in the way of some set of victims. */
const blockingBudgets = (cluster: Cluster, job: Job): readonly string[] =>
  [...waysToMakeRoom(cluster, job)].flatMap(({ victims }) => refusingBudgets(cluster, victims));

const BLOCKED = /preemption is blocked by PodDisruptionBudget ([\w-]+\/[\w-]+)/;

const CLAIMS: readonly Claim[] = [
  {
    name: 'at its limit',
    pattern: /role (\S+) is at its limit/,
    isTrue: (cluster, job, role) => hasFault(cluster, job, `RoleLimit:${role}`),
  },
  {
    name: 'limits tier',
    pattern: /limits tier \w+ of role (\S+)/,
    isTrue: (cluster, job, role) => hasFault(cluster, job, `TierLimit:${role}`),
  },
  {
    name: 'even when empty',
    pattern: /no agent has (\S+) (\S+) even when empty/,
    isTrue: ({ agents }, _job, amount = '', name = '') =>
      agents.every(
        ({ allocatable }) =>
          (allocatable[name as Resource] ?? 0) < (parseQuantity(name, amount) ?? 0),
      ),
  },
  {
    name: 'all of them even when empty',
    pattern: /no agent has all of .* even when empty/,
    isTrue: ({ agents }, job) => agents.every((agent) => isTooSmall(job, agent)),
  },
  {
    name: 'too small',
    pattern: /(\d+) agents? (?:is|are) too small/,
    isTrue: ({ agents }, job, count) =>
      agents.filter((agent) => isTooSmall(job, agent)).length === Number(count),
  },
  {
    name: 'waiting for an offer',
    pattern: /waiting for an offer/,
    isTrue: (cluster, job) => freeRoom(cluster, job) !== undefined,
  },
  {
    name: 'being stopped',
    pattern: /being stopped/,
    isTrue: ({ pods }, job) =>
      (job.status.preemptions ?? [])
        .filter(isOpen)
        .flatMap(({ victims }) => victims)
        .some(({ pod }) =>
          pods.some(({ name, state }) => pod.endsWith(`/${name}`) && state === 'terminating'),
        ),
  },
  {
    name: 'guaranteed to role',
    pattern: /guaranteed to role ([\w/]+)/,
    isTrue: (cluster, job, role) => hasFault(cluster, job, `HeldForGuarantee:${role}`),
  },
  {
    name: 'preemption would not help',
    pattern: /preemption would not help/,
    isTrue: (cluster, job) => waysToMakeRoom(cluster, job).next().done === true,
  },
  {
    name: 'blocked by PodDisruptionBudget',
    pattern: BLOCKED,
    isTrue: (cluster, job, budget = '') => blockingBudgets(cluster, job).includes(budget),
  },
  {
    name: 'other tasks could make room',
    pattern: /other tasks could make room/,
    isTrue: (cluster, job) =>
      !job.mayPreempt && waysToMakeRoom(cluster, { ...job, mayPreempt: true }).next().done !== true,
  },
];

/** Finds false and missing statements in `status.pending` of the waiting jobs. */
export function judgeReasons(cluster: Cluster): readonly Finding[] {
  return cluster.jobs
    .filter((job) => waitingCount(cluster, job) > 0)
    .flatMap((job) =>
      faultsOfReport(cluster, job).map((kind): Finding => {
        const truth = cluster.agents.map(
          (agent) => `${agent.name}: ${faultsOn(cluster, job, agent).join(', ') || 'fits'}`,
        );
        const message = `${job.name} reports "${job.status.pending?.summary ?? ''}"; the reference finds ${truth.join('; ')}`;
        return { oracle: 'reason', kind, message };
      }),
    );
}

function faultsOfReport(cluster: Cluster, job: Job): readonly string[] {
  const { pending } = job.status;
  if (pending === undefined) return ['no reason is given'];
  const faults = CLAIMS.filter(({ pattern, isTrue }) => {
    const found = pattern.exec(pending.summary);
    return found !== null && !isTrue(cluster, job, ...found.slice(1));
  }).map(({ name }) => `"${name}" is false`);
  const checks = (pending.heldBack ?? []).flatMap(({ check, cause, agents }) =>
    Array.from({ length: agents }, () => cause ?? check),
  );
  const isTrueOf = (check: string, agent: Agent): boolean =>
    isCheckTrue(cluster, job, agent, check);
  if (!canAssign(checks, cluster.agents, isTrueOf)) {
    const wrong = checks.find((check) => !cluster.agents.some((agent) => isTrueOf(check, agent)));
    faults.push(`heldBack is false: ${wrong?.split(':')[0] ?? 'the counts'}`);
  }
  if (job.tier === 'production' && !BLOCKED.test(pending.summary) && waitsForBudget(cluster, job))
    faults.push('the budget is not named');
  return faults;
}

const waitsForBudget = (cluster: Cluster, job: Job): boolean =>
  cluster.budgets.length > 0 &&
  freeRoom(cluster, job) === undefined &&
  legalPreemption(cluster, job) === undefined &&
  blockingBudgets(cluster, job).length > 0;

/**
 * Whether each check can be given an agent of its own of which it is true. An agent may fail
 * several checks, and the report may count it under any of them.
 */
function canAssign(
  [check, ...rest]: readonly string[],
  agents: readonly Agent[],
  isTrueOf: (check: string, agent: Agent) => boolean,
): boolean {
  if (check === undefined) return true;
  return agents.some(
    (agent, index) =>
      isTrueOf(check, agent) && canAssign(rest, agents.toSpliced(index, 1), isTrueOf),
  );
}

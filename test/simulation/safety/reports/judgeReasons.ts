import { hasCode, type StoredWaitCause } from '../../../../common/model/causes/storedWaitCause.ts';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { parseQuantity } from '../../../../common/schema/quantity.ts';
import type { Resource } from '../../model/facts/amounts.ts';
import type { Finding } from '../../model/finding.ts';
import { accumulatesOn, withHoldsAgainst, withHoldsOfOthers } from '../../model/fit/accumulated.ts';
import { reservedFor } from '../../model/fit/books.ts';
import {
  faultsOn,
  freeRoom,
  legalPreemption,
  mayBeVictim,
  refusingBudgets,
  subsets,
  waysToMakeRoom,
  without,
} from '../../model/fit/reference.ts';
import {
  type Agent,
  type Cluster,
  isOpen,
  type Job,
  type LivePod,
  waitingCount,
} from '../../model/observed/cluster.ts';
import { isCheckTrue, isTooSmall } from './heldBackChecks.ts';

/** What the causes with these codes claim. */
interface Claim {
  readonly name: string;
  readonly codes: readonly WaitCause['code'][];
  readonly isTrue: (cluster: Cluster, job: Job, cause: StoredWaitCause) => boolean;
}

/** A claim whose facts are stored only in the summary. `isTrue` receives the groups of the pattern. */
interface WordedClaim {
  readonly name: string;
  readonly pattern: RegExp;
  readonly isTrue: (cluster: Cluster, job: Job, ...groups: string[]) => boolean;
}

const hasFault = (cluster: Cluster, job: Job, code: string): boolean =>
  cluster.agents.some((agent) => faultsOn(cluster, job, agent).includes(code));

/** Returns the budgets that stand in the way of some set of victims. */
const blockingBudgets = (cluster: Cluster, job: Job): readonly string[] =>
  [...waysToMakeRoom(cluster, job)].flatMap(({ victims }) => refusingBudgets(cluster, victims));

const NAMED_BUDGET: WordedClaim = {
  name: 'blocked by PodDisruptionBudget',
  pattern: /preemption is blocked by PodDisruptionBudget ([\w-]+\/[\w-]+)/,
  isTrue: (cluster, job, budget = '') => blockingBudgets(cluster, job).includes(budget),
};

/** Whether the report blames a limit for the cluster, and omits the Reservations that count against it. */
function omitsReservations(cluster: Cluster, causes: readonly StoredWaitCause[]): boolean {
  const inCluster = causes.filter(({ pool }) => pool === undefined);
  const named = inCluster.filter((cause) => hasCode(cause, 'ReservationsCount'));
  return inCluster
    .filter((cause) => hasCode(cause, 'RoleLimit'))
    .some(({ role = '', excesses }) => {
      const resource = excesses?.[0]?.resource as Resource;
      return (
        reservedFor(cluster, role, resource) > 0 &&
        !named.some((cause) => cause.role === role && cause.detail === resource)
      );
    });
}

/** The text after these words describes the cluster without the possible victims. */
const WITHOUT_VICTIMS = 'even without the tasks that it may preempt';

const CLAIMS_WITHOUT_VICTIMS: readonly WordedClaim[] = [
  {
    name: 'guaranteed to role',
    pattern: /guaranteed to role ([\w/]+)/,
    isTrue: (cluster, job, role) => hasFault(cluster, job, `HeldForGuarantee:${role}`),
  },
  {
    name: 'too little free',
    pattern: /too little (\w+) free/,
    isTrue: (cluster, job, name) => hasFault(cluster, job, `Insufficient:${name}`),
  },
  {
    name: 'beyond the limit',
    pattern: /beyond the limit/,
    isTrue: (cluster, job) =>
      cluster.agents.some((agent) =>
        faultsOn(cluster, job, agent).some((code) => /^(Role|Tier)Limit/.test(code)),
      ),
  },
];

const CLAIMS: readonly Claim[] = [
  {
    name: 'at its limit',
    codes: ['RoleLimit'],
    isTrue: (cluster, job, { role }) => hasFault(cluster, job, `RoleLimit:${role}`),
  },
  {
    name: 'limits tier',
    codes: ['TierLimit', 'LargerThanTierLimit'],
    isTrue: (cluster, job, { role }) => hasFault(cluster, job, `TierLimit:${role}`),
  },
  {
    name: 'all of them even when empty',
    codes: ['LargerThanNodes'],
    isTrue: ({ agents }, job) => agents.every((agent) => isTooSmall(job, agent)),
  },
  {
    name: 'too small',
    codes: ['NodesTooSmall'],
    isTrue: ({ agents }, job, { count }) =>
      agents.filter((agent) => isTooSmall(job, agent)).length === count,
  },
  {
    name: 'waiting for its turn',
    codes: ['WaitsForTurn'],
    isTrue: (cluster, job) => freeRoom(cluster, job) !== undefined,
  },
  {
    name: 'being stopped',
    codes: ['StoppingVictims'],
    isTrue: ({ pods }, job) =>
      (job.status.preemptions ?? [])
        .filter(isOpen)
        .flatMap(({ victims }) => victims)
        .some(({ uid }) => pods.some((pod) => pod.uid === uid && pod.state === 'terminating')),
  },
  {
    name: 'preemption pauses',
    codes: ['PreemptionPaused'],
    isTrue: (_cluster, job) => job.isPaused === true,
  },
  {
    name: 'guaranteed to role',
    codes: ['NodesRefuse', 'OwnNodeRefuses', 'AlsoGuaranteed'],
    isTrue: (cluster, job, { detail = '' }) =>
      !detail.startsWith('HeldForGuarantee:') || hasFault(cluster, job, detail),
  },
  {
    name: 'room is being gathered',
    codes: ['ReservingCapacity'],
    isTrue: (_cluster, job, { nodes = [] }) =>
      nodes.every((node) => accumulatesOn(job).includes(node)),
  },
];

const WORDED_AMOUNTS: readonly WordedClaim[] = [
  {
    name: 'Reservations keep',
    pattern: /Reservations \(.*?\) keep (\S+) (\S+) for role (\S+)/,
    isTrue: (cluster, _job, ...[amount = '', resource = '', role = '']) =>
      reservedFor(cluster, role, resource as Resource) === parseQuantity(resource, amount),
  },
  {
    name: 'even when empty',
    pattern: /no node has (\S+) (\S+) even when empty/,
    isTrue: ({ agents }, _job, amount = '', name = '') =>
      agents.every(
        ({ allocatable }) =>
          (allocatable[name as Resource] ?? 0) < (parseQuantity(name, amount) ?? 0),
      ),
  },
];

/**
 * Nothing is evicted for the limit of a refused Quota. But a victim may free reserved capacity,
 * which the job can use without quota, and `waysToMakeRoom` leaves that way out.
 */
function wouldEvict(cluster: Cluster, job: Job): boolean {
  if (waysToMakeRoom(cluster, job).next().done !== true) return true;
  const quotas = cluster.quotas.map((quota) => ({ ...quota, isRefused: false }));
  return waysToMakeRoom({ ...cluster, quotas }, job).some(({ agent, victims }) =>
    victims.some(
      ({ node, reserved }) => node === agent.name && Object.values(reserved).some(Boolean),
    ),
  );
}

/** A search for victims may use the accumulated room of the jobs that must yield to this one. */
const CLAIMS_ABOUT_PREEMPTION: readonly Claim[] = [
  {
    name: 'preemption would not help',
    codes: ['NoNodeEvenWhenEmpty', 'ObstaclesRemain', 'TooLittleWouldComeFree', 'NoLowerRank'],
    isTrue: (cluster, job) => waysToMakeRoom(cluster, job).next().done === true,
  },
  {
    name: 'other tasks might free capacity',
    codes: ['RoleMayNotPreempt', 'TaskNeverPreempts'],
    isTrue: (cluster, job) => !job.mayPreempt && wouldEvict(cluster, { ...job, mayPreempt: true }),
  },
];

/** A false or missing statement. `detail` quotes it, if `kind` does not. */
interface Fault {
  readonly kind: string;
  readonly detail?: string;
}

/** Finds false and missing statements in `status.pending` of the waiting jobs. */
export function judgeReasons(cluster: Cluster): readonly Finding[] {
  return cluster.jobs
    .filter((job) => waitingCount(cluster, job) > 0)
    .flatMap((job) =>
      faultsOfReport(cluster, job).map(({ kind, detail }): Finding => {
        const held = withHoldsOfOthers(cluster, job);
        const truth = cluster.agents.map(
          (agent) => `${agent.name}: ${faultsOn(held, job, agent).join(', ') || 'fits'}`,
        );
        const fault = detail === undefined ? kind : `${kind} (${detail})`;
        const message = `${fault}: ${job.name} reports "${job.status.pending?.summary ?? ''}"; the reference finds ${truth.join('; ')}`;
        return { oracle: 'reason', kind, message };
      }),
    );
}

/** Returns the sets that no further victim may join. Each replica of a service may be spare, but not all together. */
function largestVictimSets(cluster: Cluster, job: Job): readonly (readonly LivePod[])[] {
  const all = cluster.pods.filter((pod) => mayBeVictim(cluster, job, pod));
  const isLegal = (set: readonly LivePod[]) =>
    set.every((pod) => mayBeVictim(cluster, job, pod, set));
  if (isLegal(all)) return [all];
  return subsets(all).filter(
    (set) => isLegal(set) && all.every((pod) => set.includes(pod) || !isLegal([...set, pod])),
  );
}

function faultsOfReport(cluster: Cluster, job: Job): readonly Fault[] {
  const { pending } = job.status;
  if (pending === undefined) return [{ kind: 'no reason is given' }];
  const { causes = [] } = pending;
  if (causes.length === 0) return [{ kind: 'no cause is stored' }];
  const [present = '', hypothetical = ''] = pending.summary.split(WITHOUT_VICTIMS);
  const held = withHoldsOfOthers(cluster, job);
  const searched = withHoldsAgainst(cluster, job);
  const [falseWithoutVictims = []] = (hypothetical ? largestVictimSets(cluster, job) : [])
    .map((victims) =>
      falseWords(CLAIMS_WITHOUT_VICTIMS, hypothetical, without(searched, victims), job),
    )
    .toSorted((left, right) => left.length - right.length);
  const isBudgetMissing =
    job.tier === 'production' &&
    !NAMED_BUDGET.pattern.test(pending.summary) &&
    waitsForBudget(searched, job);
  const kinds = [
    ...falseClaims(CLAIMS, causes, held, job),
    ...falseWords(WORDED_AMOUNTS, present, held, job),
    ...falseClaims(CLAIMS_ABOUT_PREEMPTION, causes, searched, job),
    ...falseWords([NAMED_BUDGET], present, searched, job),
    ...falseWithoutVictims.map((fault) => `${fault} without the victims`),
    ...(omitsReservations(cluster, causes) ? ['a Reservation is not named'] : []),
    ...(isBudgetMissing ? ['the budget is not named'] : []),
  ];
  return [...kinds.map((kind) => ({ kind })), ...falseRows(held, job)];
}

function falseRows(cluster: Cluster, job: Job): readonly Fault[] {
  const rows = job.status.pending?.heldBack ?? [];
  const checks = rows.flatMap(({ check, cause, agents }) =>
    Array.from({ length: agents }, () => codesOf(check, cause)),
  );
  const isTrueOf = (codes: readonly string[], agent: Agent): boolean =>
    codes.every((code) => isCheckTrue(cluster, job, agent, code));
  if (canAssign(checks, cluster.agents, isTrueOf)) return [];
  const wrong = checks.find((codes) => !cluster.agents.some((agent) => isTrueOf(codes, agent)));
  const quoted = rows.map(
    ({ check, cause, agents }) => `${agents} × ${check}${cause ? ` because of ${cause}` : ''}`,
  );
  const kind = `heldBack is false: ${wrong?.[0]?.split(':')[0] ?? 'the counts'}`;
  return [{ kind, detail: `it has ${quoted.join(', ')}` }];
}

const falseClaims = (
  claims: readonly Claim[],
  causes: readonly StoredWaitCause[],
  cluster: Cluster,
  job: Job,
): string[] =>
  claims
    .filter(({ codes, isTrue }) =>
      causes.some((cause) => hasCode(cause, ...codes) && !isTrue(cluster, job, cause)),
    )
    .map(({ name }) => `"${name}" is false`);

const falseWords = (
  claims: readonly WordedClaim[],
  text: string,
  cluster: Cluster,
  job: Job,
): string[] =>
  claims
    .filter(({ pattern, isTrue }) =>
      [...text.matchAll(new RegExp(pattern, 'g'))].some(
        (found) => !isTrue(cluster, job, ...found.slice(1)),
      ),
    )
    .map(({ name }) => `"${name}" is false`);

/**
 * The reference subtracts only accumulated holds from free room, so it judges only the cause of a
 * hold.
 */
function codesOf(check: string, cause: string | undefined): readonly string[] {
  if (cause === undefined) return [check];
  return cause.startsWith('HeldFor') ? [cause] : [cause, check];
}

/** Whether a budget refuses every set of victims. Otherwise the report may name what blocks another set. */
const waitsForBudget = (cluster: Cluster, job: Job): boolean =>
  cluster.budgets.length > 0 &&
  freeRoom(cluster, job) === undefined &&
  legalPreemption(cluster, job, () => false) === undefined &&
  blockingBudgets(cluster, job).length > 0;

/**
 * Whether each check can be given an agent of its own of which it is true. An agent may fail
 * several checks, and the report may count it under any of them.
 */
function canAssign(
  [check, ...rest]: readonly (readonly string[])[],
  agents: readonly Agent[],
  isTrueOf: (codes: readonly string[], agent: Agent) => boolean,
): boolean {
  if (check === undefined) return true;
  return agents.some(
    (agent, index) =>
      isTrueOf(check, agent) && canAssign(rest, agents.toSpliced(index, 1), isTrueOf),
  );
}

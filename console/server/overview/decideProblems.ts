import { CLAUSE_SEPARATOR } from '../../../common/explain/phrases.ts';
import { reachedLimit } from '../../../common/model/causes/storedWaitCause.ts';
import { sumFigures } from '../../../common/model/nodeFigures.ts';
import { isWaitingProblem } from '../../../common/model/problems/problemOf.ts';
import { isEmpty } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { WAIT_MS } from '../../../common/model/servicePatience.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { excessOn } from '../../resources.ts';
import { byRole } from '../../roleShares.ts';
import type { OperatorState, Problem } from '../../wire.ts';
import { amountText, orderedResources, resourceName } from '../../words/amounts.ts';
import { jobName } from '../../words/jobKey.ts';
import { namesOf } from '../../words/namesOf.ts';
import { countText } from '../../words/numbers.ts';
import { problemTitle } from '../../words/problems.ts';
import { isRefused } from '../../words/states.ts';
import { silentText } from './silentText.ts';
import {
  agentProblems,
  frameworkProblems,
  jobProblems,
  jobsToJudge,
  type ObjectProblem,
  objectProblems,
} from './statusProblems.ts';
import { failedRuns, failingReceivers, linkTo } from './unattendedProblems.ts';

/** The rows visible to one user. */
export interface ProblemFacts {
  readonly state: OperatorState;
  readonly jobs: readonly FeedRows['jobs'][];
  readonly roles: readonly FeedRows['roles'][];
  readonly agents: readonly FeedRows['agents'][];
  readonly frameworks: readonly FeedRows['frameworks'][];
  readonly objects: readonly ObjectProblem[];
  readonly nowMs: number;
}

/** Minimum time a job or framework must wait before it is reported. */
const WAITS_MS = 5 * 60_000;
/** The same time if waiting will not help, or a service has no Pod. Most starts take less. */
const BLOCKED_MS = 10_000;
const SERVICE = /^(ServiceJob|Deployment|ReplicaSet|StatefulSet)\//;

type Rule = (facts: ProblemFacts) => readonly Problem[];

/**
 * Returns the problems that need attention, most severe first. Problems from the same rule are
 * sorted oldest first.
 */
export function decideProblems(all: ProblemFacts): readonly Problem[] {
  const facts = { ...all, jobs: jobsToJudge(all) };
  const problems = RULES.flatMap((rule) =>
    rule(facts).toSorted(
      (left, right) => (left.since ?? facts.nowMs) - (right.since ?? facts.nowMs),
    ),
  );
  const keyOf = ({ about, text, link }: Problem): string => [about, text, link.path].join();
  return [...Map.groupBy(problems, keyOf).values()].flatMap((same) => same.slice(0, 1));
}

const operatorSilent: Rule = ({ state: { operator, since, cause = 'it does not answer' } }) =>
  operator === 'live'
    ? []
    : [
        {
          mark: 'lost',
          title: 'Operator silent',
          about: 'mezzo',
          text: `nothing is started or replaced until it answers: ${cause}`,
          since,
          link: { text: 'About', path: 'about' },
        },
      ];

const UPDATE_FAULTS: { readonly [state: string]: readonly [title: string, text: string] } = {
  FAILED: ['Update failed', 'stopped with some instances on the old template and some on the new'],
  ERROR: ['Update failed', 'cannot continue'],
  ROLLED_BACK: ['Update rolled back', 'instances run the previous template again'],
};

/** True if a job is stalled for a reason that the state of its last update does not give. */
const isStalledOtherwise = ({ stalled }: FeedRows['jobs']): boolean =>
  stalled !== undefined && stalled.reason !== 'UpdateFailed' && stalled.reason !== 'RolledBack';

/** Returns the name under which the job's page shows the same message. The row shortens it. */
function stalledTitle({ problems = [], stalled }: FeedRows['jobs']): string {
  const same = stalled && problems.find(({ message }) => message.startsWith(stalled.message));
  return same ? problemTitle(same.name) : 'Stalled';
}

const stalledJobs: Rule = ({ jobs }) =>
  jobs.filter(isStalledOtherwise).map((job) => ({
    mark: 'failed',
    title: stalledTitle(job),
    about: nameOf(job),
    text: job.stalled?.message ?? '',
    since: null,
    link: linkTo(job),
  }));

const refusedPods: Rule = ({ jobs }) =>
  jobs.filter(isRefused).map((job) => ({
    mark: 'failed',
    title: 'Pods refused',
    about: nameOf(job),
    text: job.guests?.fault?.message ?? '',
    since: job.waitingSince ?? null,
    link: { ...linkTo(job), text: 'Why' },
  }));

/** Revocable work is meant to wait whenever nothing is lent. */
const isRolloutStuck = ({ guests, tier }: FeedRows['jobs'], nowMs: number): boolean =>
  guests?.isAdmitted === true &&
  tier !== 'revocable' &&
  nowMs >= (guests.rollout?.stuckAt ?? Infinity);

const stuckRollouts: Rule = ({ jobs, nowMs }) =>
  jobs
    .filter((job) => isRolloutStuck(job, nowMs) && !isRefused(job))
    .map((job) => ({
      mark: 'failed',
      title: 'Rollout stuck',
      about: nameOf(job),
      text: job.why ?? 'a Pod does not become ready',
      since: job.waitingSince ?? null,
      link: linkTo(job),
    }));

const awaitedApprovals: Rule = ({ jobs }) =>
  jobs.flatMap((job) => {
    if (job.approval === undefined || job.stalled !== undefined) return [];
    const [revision, step] = job.approval.split('/');
    const { updated = 0, desired = 0 } = job.counts ?? {};
    return [
      {
        mark: 'pending',
        title: 'Waits for approval',
        about: nameOf(job),
        text: `step ${step} of the update is done: ${updated} of ${desired} instances have revision ${revision}`,
        since: null,
        link: linkTo(job),
      },
    ];
  });

const failedUpdates: Rule = ({ jobs }) =>
  jobs.flatMap((job) => {
    const [title, text] = UPDATE_FAULTS[job.update ?? ''] ?? [];
    if (title === undefined || text === undefined || isStalledOtherwise(job)) return [];
    const { updated = 0, desired = 0 } = job.counts ?? {};
    // After a rollback, `updated` counts the instances of the former template.
    const so =
      job.update === 'ROLLED_BACK'
        ? text
        : `${updated} of ${desired} instances have the new template; ${text}`;
    return [
      { mark: 'failed', title, about: nameOf(job), text: so, since: null, link: linkTo(job) },
    ];
  });

/** Reports all unresponsive agents as one problem, because they usually share a cause. */
const silentAgents: Rule = ({ agents, nowMs }) => {
  const silent = agents.filter((agent) => agent.closed === 'NodeNotReady');
  const [first] = silent;
  if (first === undefined) return [];
  const isOne = silent.length === 1;
  const path = isOne ? `agents/${first.agent}` : 'agents?q=state%3ANodeNotReady&view=table';
  return [
    {
      mark: 'lost',
      title: isOne ? 'Node silent' : `${silent.length} nodes silent`,
      about: namesOf(silent.map((agent) => agent.agent)),
      text: silentText(silent, nowMs),
      since: null,
      link: { text: isOne ? 'Node' : 'Nodes', path },
    },
  ];
};

/** Each agent is judged alone, because free room on other agents does not help its tasks. */
const overAllocatedAgents: Rule = ({ agents }) => {
  const affected = agents.filter((agent) => !isEmpty(excessOn(agent)));
  const [first] = affected;
  if (first === undefined) return [];
  const isOne = affected.length === 1;
  const amounts = orderedResources(...affected.map(excessOn)).map((resource) => {
    const short = sumFigures(affected.filter((agent) => resource in excessOn(agent)));
    const sum = (of: 'requested' | 'total') => amountText(resource, short[of][resource] ?? 0);
    return `${resourceName(resource)}: ${sum('requested')} of ${sum('total')} allocated`;
  });
  const path = isOne ? `agents/${first.agent}` : 'agents?q=state%3Aover-allocated&view=table';
  return [
    {
      mark: 'failed',
      title: isOne ? 'Node over-allocated' : `${affected.length} nodes over-allocated`,
      about: namesOf(affected.map((agent) => agent.agent)),
      text: `${amounts.join('; ')}; restore the capacity, or stop a Pod there`,
      since: null,
      link: { text: isOne ? 'Node' : 'Nodes', path },
    },
  ];
};

/** Guarantees that exceed the cluster give many Quotas the same message. They are one problem. */
const overCommittedQuotas: Rule = ({ roles }) =>
  [...Map.groupBy(roles, (role) => role.overCommitted)].flatMap(([text, rows]) => {
    if (text === undefined) return [];
    const paths = rows.map(({ role }) => role);
    const link = { text: 'Role', path: `roles/${paths[0]}` };
    return [
      {
        mark: 'failed',
        title: 'Quota over-committed',
        about: namesOf(paths),
        text,
        since: null,
        link,
      },
    ];
  });

/** Returns how long a job may wait. It is no longer than `mezzo doctor` allows. */
function patienceOf({ job, tier, tasks, counts, why, causes }: FeedRows['jobs']): number {
  if (isWaitingProblem(causes)) return BLOCKED_MS;
  if (!SERVICE.test(job) || tier === 'revocable' || counts?.['running']) return WAITS_MS;
  return tasks === 0 && why !== undefined ? BLOCKED_MS : WAIT_MS;
}

const waitingFor = ({ jobs, nowMs }: ProblemFacts): readonly FeedRows['jobs'][] =>
  jobs
    .filter(
      (job) =>
        !job.paused && !isRefused(job) && nowMs - (job.waitingSince ?? nowMs) >= patienceOf(job),
    )
    .filter((job) => !isRolloutStuck(job, nowMs) && !repeatsProblem(job, nowMs))
    .flatMap(byRole)
    .filter((job) => job.guests === undefined || instancesThatWait(job) > 0);

/**
 * Reports all jobs that are blocked by the same role limit as one problem. The problem links to the
 * role's page.
 */
const fullRoles: Rule = (facts) => {
  const blocked = Map.groupBy(waitingFor(facts), (job) => blockingLimit(job)?.role);
  return [...blocked].flatMap(([role, jobs]) => {
    if (role === undefined) return [];
    const limits = jobs.flatMap((job) => blockingLimit(job) ?? []);
    const resources = new Set(
      limits.map(({ resource, pool }) => (pool ? `${resource} of pool ${pool}` : resource)),
    );
    const waiting = jobs.reduce((all, job) => all + instancesThatWait(job), 0);
    return [
      {
        mark: 'pending',
        title: 'Role at its limit',
        about: role,
        text: `${countText(waiting, 'instance')} of ${namesOf(jobs.map(nameOf))} ${waiting === 1 ? 'waits' : 'wait'}; not enough ${[...resources].join(', ')} left`,
        since: sinceOf(jobs),
        link: { text: 'Role', path: `roles/${role}` },
      },
    ];
  });
};

const waitingJobs: Rule = (facts) =>
  waitingFor(facts)
    .filter((job) => blockingLimit(job) === undefined)
    .map((job) => ({
      mark: 'pending',
      title: 'Waits',
      about: nameOf(job),
      text: job.why ?? `${countText(instancesThatWait(job), 'instance')} without a node`,
      since: job.waitingSince ?? null,
      link: { ...linkTo(job), text: 'Why' },
    }));

const waitingFrameworks: Rule = ({ frameworks, nowMs }) =>
  frameworks
    .filter(({ waitingSince }) => nowMs - (waitingSince ?? nowMs) >= WAITS_MS)
    .map(({ namespace, object, name, waiting = 0, waitingSince = null }) => ({
      mark: 'pending',
      title: 'Waits',
      about: name,
      text: `${countText(waiting, 'requested task')} without a node`,
      since: waitingSince,
      link: { text: 'Why', path: `frameworks/${namespace}/${object}` },
    }));

const throttledJobs: Rule = ({ jobs }) =>
  jobs
    .filter((job) => (job.counts?.['throttled'] ?? 0) > 0)
    .filter(({ problems }) => !problems?.some(({ name }) => name === 'InstancesFailing'))
    .map((job) => ({
      mark: 'throttled',
      title: 'Throttled',
      about: nameOf(job),
      text: `${countText(job.counts?.['throttled'] ?? 0, 'instance')} failed repeatedly, so the next start is delayed`,
      since: null,
      link: linkTo(job),
    }));

const disconnectedFrameworks: Rule = ({ frameworks }) =>
  frameworks
    .filter((framework) => !framework.connected && !framework.completed)
    .map(({ namespace, object, name, tasks }) => ({
      mark: 'lost',
      title: 'Framework disconnected',
      about: name,
      text:
        tasks === 0
          ? 'it gets no offers'
          : `${countText(tasks, 'task has', 'tasks have')} no connected scheduler`,
      since: null,
      link: { text: 'Framework', path: `frameworks/${namespace}/${object}` },
    }));

/** True if the reason why a job waits is part of a problem that is reported for it. */
const repeatsProblem = ({ why, problems = [] }: FeedRows['jobs'], nowMs: number): boolean =>
  problems.some(
    ({ message, dueAt = 0 }) =>
      dueAt <= nowMs &&
      why !== undefined &&
      message.includes(why.split(CLAUSE_SEPARATOR)[0] ?? why),
  );

/** Reports all problems in the statuses of jobs, except those that an earlier rule describes. */
const otherJobProblems: Rule = (facts) =>
  jobProblems(
    facts,
    (job) =>
      isStalledOtherwise(job) ||
      isRefused(job) ||
      isRolloutStuck(job, facts.nowMs) ||
      Object.hasOwn(UPDATE_FAULTS, job.update ?? ''),
  );

/** The rules, most severe first. */
const RULES: readonly Rule[] = [
  operatorSilent,
  failedUpdates,
  stalledJobs,
  refusedPods,
  stuckRollouts,
  silentAgents,
  overAllocatedAgents,
  agentProblems,
  overCommittedQuotas,
  objectProblems,
  otherJobProblems,
  frameworkProblems,
  failedRuns,
  failingReceivers,
  awaitedApprovals,
  fullRoles,
  waitingJobs,
  waitingFrameworks,
  throttledJobs,
  disconnectedFrameworks,
];

/** An owner with Pods in several roles has one summary, which may be about another of its roles. */
function blockingLimit({ role, causes }: FeedRows['jobs']) {
  const limit = reachedLimit(causes);
  return limit !== undefined && isWithin(role, limit.role) ? limit : undefined;
}

const nameOf = ({ job }: FeedRows['jobs']): string => jobName(job);
const instancesThatWait = ({ counts }: FeedRows['jobs']): number => counts?.['pending'] ?? 0;
const sinceOf = (jobs: readonly FeedRows['jobs'][]): number | null =>
  jobs.reduce<number | null>(
    (first, { waitingSince = null }) =>
      waitingSince === null ? first : Math.min(first ?? waitingSince, waitingSince),
    null,
  );

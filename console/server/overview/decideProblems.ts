import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { byRole } from '../../roleShares.ts';
import type { Link, OperatorState, Problem } from '../../wire.ts';
import { jobName } from '../../words/jobKey.ts';
import { countText } from '../../words/numbers.ts';
import { isRefused } from '../../words/states.ts';
import { silentText } from './silentText.ts';

/**
 * The rows visible to one user, plus all roles: a job may be blocked by the limit of a parent role
 * that the user may not list.
 */
export interface ProblemFacts {
  readonly state: OperatorState;
  readonly jobs: readonly FeedRows['jobs'][];
  readonly roles: readonly FeedRows['roles'][];
  readonly agents: readonly FeedRows['agents'][];
  readonly frameworks: readonly FeedRows['frameworks'][];
  readonly nowMs: number;
}

/** Minimum time a job must be pending before it is reported. */
const WAITS_MS = 5 * 60_000;
/**
 * Fraction of its limit at which a role counts as full, because another task is then unlikely to
 * fit.
 */
const FULL = 0.95;
const MAX_NAMES = 3;

type Roles = ReadonlyMap<string, FeedRows['roles']>;
/** `ProblemFacts` with roles indexed by path, because thousands of jobs may each look one up. */
type Facts = Omit<ProblemFacts, 'roles'> & { readonly roles: Roles };
type Rule = (facts: Facts) => readonly Problem[];

/**
 * Returns the problems that need attention, most severe first. Problems from the same rule are
 * sorted oldest first.
 */
export function decideProblems(given: ProblemFacts): readonly Problem[] {
  const facts: Facts = { ...given, roles: new Map(given.roles.map((role) => [role.role, role])) };
  return RULES.flatMap((rule) =>
    rule(facts).toSorted(
      (left, right) => (left.since ?? facts.nowMs) - (right.since ?? facts.nowMs),
    ),
  );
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

const stalledJobs: Rule = ({ jobs }) =>
  jobs.filter(isStalledOtherwise).map((job) => ({
    mark: 'failed',
    title: 'Stalled',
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
      title: isOne ? 'Agent silent' : `${silent.length} agents silent`,
      about: namesOf(silent.map((agent) => agent.agent)),
      text: silentText(silent, nowMs),
      since: null,
      link: { text: isOne ? 'Agent' : 'Agents', path },
    },
  ];
};

const waitingFor = ({ jobs, nowMs }: Facts): readonly FeedRows['jobs'][] =>
  jobs
    .filter(
      (job) => !job.paused && !isRefused(job) && nowMs - (job.waitingSince ?? nowMs) >= WAITS_MS,
    )
    .flatMap(byRole)
    .filter((job) => job.guests === undefined || instancesThatWait(job) > 0);

/**
 * Reports all jobs that are blocked by the same role limit as one problem. The problem links to the
 * role's page.
 */
const fullRoles: Rule = (facts) => {
  const blocked = Map.groupBy(waitingFor(facts), (job) => fullRoleOf(job.role, facts.roles)?.role);
  return [...blocked].flatMap(([role, jobs]) => {
    if (role === undefined) return [];
    const full = fullRoleOf(role, facts.roles);
    const waiting = jobs.reduce((all, job) => all + instancesThatWait(job), 0);
    return [
      {
        mark: 'pending',
        title: 'Role at its limit',
        about: role,
        text: `${countText(waiting, 'instance')} of ${namesOf(jobs.map(nameOf))} wait; no ${full?.resource} left`,
        since: sinceOf(jobs),
        link: { text: 'Role', path: `roles/${role}` },
      },
    ];
  });
};

const waitingJobs: Rule = (facts) =>
  waitingFor(facts)
    .filter((job) => fullRoleOf(job.role, facts.roles) === undefined)
    .map((job) => ({
      mark: 'pending',
      title: 'Waits',
      about: nameOf(job),
      text: job.why ?? `${countText(instancesThatWait(job), 'instance')} without an offer`,
      since: job.waitingSince ?? null,
      link: { ...linkTo(job), text: 'Why' },
    }));

const throttledJobs: Rule = ({ jobs }) =>
  jobs
    .filter((job) => (job.counts?.['throttled'] ?? 0) > 0)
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

/** The rules, most severe first. */
const RULES: readonly Rule[] = [
  operatorSilent,
  failedUpdates,
  stalledJobs,
  refusedPods,
  silentAgents,
  awaitedApprovals,
  fullRoles,
  waitingJobs,
  throttledJobs,
  disconnectedFrameworks,
];

/**
 * Returns the role if it has reached a limit, or else its nearest ancestor that has reached a
 * limit.
 */
function fullRoleOf(
  role: string,
  roles: Roles,
): { readonly role: string; readonly resource: string } | undefined {
  for (const path of pathAndAncestors(role)) {
    const { limit = {}, consumed = {} } = roles.get(path) ?? {};
    for (const resource in limit)
      if ((consumed[resource] ?? 0) >= (limit[resource] ?? 0) * FULL)
        return { role: path, resource };
  }
  return undefined;
}

const nameOf = ({ job }: FeedRows['jobs']): string => jobName(job);
const linkTo = ({ job }: FeedRows['jobs']): Link => ({ text: 'Job', path: `jobs/${job}` });
const instancesThatWait = ({ counts }: FeedRows['jobs']): number => counts?.['pending'] ?? 0;
const sinceOf = (jobs: readonly FeedRows['jobs'][]): number | null =>
  jobs.reduce<number | null>(
    (first, { waitingSince = null }) =>
      waitingSince === null ? first : Math.min(first ?? waitingSince, waitingSince),
    null,
  );

function namesOf(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  const shown = names.slice(0, MAX_NAMES).join(', ');
  return more > 0 ? `${shown} and ${more} more` : shown;
}

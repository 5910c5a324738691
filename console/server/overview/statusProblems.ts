import type { StatusProblem } from '../../../common/model/problems/problemOf.ts';
import type { ProblemName } from '../../../common/model/problems/problemTable.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { Link, Problem } from '../../wire.ts';
import { jobName } from '../../words/jobKey.ts';
import { namesOf } from '../../words/namesOf.ts';
import { problemTitle } from '../../words/problems.ts';
import { linkTo } from './unattendedProblems.ts';

// The problems that conditions report, as `common/model/problems/` classifies them.

/** A problem of an object that has no row of its own in the feed. */
export interface ObjectProblem extends StatusProblem {
  readonly about: string;
  readonly link: Link;
}

/** Other rules report these from the figures of a row, which say more than the condition. */
const REPORTED_BY_FIGURES: ReadonlySet<ProblemName> = new Set([
  'NodeNotReady',
  'OverCommitted',
  'FrameworkDisconnected',
  'ReceiverFailing',
] as const);

const isShown = ({ name, dueAt = 0 }: StatusProblem, nowMs: number): boolean =>
  dueAt <= nowMs && !REPORTED_BY_FIGURES.has(name);

const shown = ({ name, message, since, about, link }: ObjectProblem): Problem => ({
  mark: name === 'JobSkipped' ? 'stopping' : name === 'Warning' ? 'pending' : 'failed',
  title: problemTitle(name),
  about,
  text: message,
  since: since ?? null,
  link,
});

interface Facts {
  readonly jobs: readonly FeedRows['jobs'][];
  readonly agents: readonly FeedRows['agents'][];
  readonly frameworks: readonly FeedRows['frameworks'][];
  readonly objects: readonly ObjectProblem[];
  readonly nowMs: number;
}

/** How long the overview reports a job or a drain that has ended badly. */
export const ENDED_SHOWN_MS = 24 * 3_600_000;

/** Leaves out the jobs that ended long ago, and each active run that its CronJob reports by name. */
export function jobsToJudge({ jobs, nowMs }: Facts): Facts['jobs'] {
  const problemsOf = new Map(jobs.map(({ job, problems }) => [job, problems]));
  return jobs.filter(({ job, run, result, problems = [] }) => {
    const isOld = ({ name, since = nowMs }: StatusProblem): boolean =>
      (name === 'JobFailed' || name === 'JobSkipped') && nowMs - since > ENDED_SHOWN_MS;
    if (run === undefined) return result === undefined || !problems.some(isOld);
    const isNamed = ({ message }: StatusProblem) => message.includes(`${job.split('/').at(-1)} `);
    return result !== undefined || !problemsOf.get(run.of)?.some(isNamed);
  });
}

/**
 * `isExplained` says whether another rule reports the state of a job. A run that has ended is
 * reported through its CronJob, until a later run succeeds.
 */
export const jobProblems = (
  { jobs, nowMs }: Facts,
  isExplained: (job: FeedRows['jobs']) => boolean,
): readonly Problem[] =>
  jobs
    .filter(({ problems, run, result }) => problems && (run === undefined || result === undefined))
    .flatMap((job) =>
      (job.problems ?? [])
        .filter((problem) => isShown(problem, nowMs))
        .filter(({ name }) => name === 'Warning' || name === 'ProcessFailing' || !isExplained(job))
        .map((problem) => shown({ ...problem, about: jobName(job.job), link: linkTo(job) })),
    );

/** Agents with the same problem are one entry, because they usually share a cause. */
export function agentProblems({ agents, nowMs }: Facts): readonly Problem[] {
  const all = agents
    .filter(({ closed }) => closed !== 'NodeNotReady')
    .flatMap(({ agent, problems = [] }) => problems.map((problem) => ({ ...problem, agent })))
    .filter((problem) => isShown(problem, nowMs));
  return [...Map.groupBy(all, ({ name }) => name).values()].flatMap((same) =>
    same.slice(0, 1).map((first) =>
      shown({
        ...first,
        message: same.length === 1 ? first.message : `${first.agent}: ${first.message}`,
        about: namesOf(same.map(({ agent }) => agent)),
        link: { text: 'Node', path: `agents/${first.agent}` },
      }),
    ),
  );
}

export const frameworkProblems = ({ frameworks, nowMs }: Facts): readonly Problem[] =>
  frameworks
    .filter(({ completed }) => !completed)
    .flatMap(({ namespace, object, name, problems = [] }) => {
      const link = { text: 'Framework', path: `frameworks/${namespace}/${object}` };
      return problems
        .filter((problem) => isShown(problem, nowMs))
        .map((problem) => shown({ ...problem, about: name, link }));
    });

export const objectProblems = ({ objects, nowMs }: Facts): readonly Problem[] =>
  objects.filter((problem) => isShown(problem, nowMs)).map(shown);

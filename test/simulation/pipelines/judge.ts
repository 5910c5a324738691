import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Finding } from '../model/finding.ts';
import { CLEAN_UP } from './drawStory.ts';
import { isLive, type Round, type Run, type RunBook } from './runBook.ts';

export const finding = (kind: string, subject: string): Finding => ({
  oracle: 'parents',
  kind,
  message: `${kind}: ${subject}`,
});

const hasSucceeded = (run: Run | undefined): boolean =>
  run !== undefined &&
  (run.requests.includes('succeed') || run.tasks.some((task) => task.hasSucceeded));

/** A stop may arrive just before or just after the success of a task. */
const isEndedByOwner = (run: Run | undefined): boolean =>
  /stop|delete/.test(run?.requests.at(-1) ?? '');

const runsBefore = (book: RunBook, round: Round, step: string): readonly Run[] =>
  book.ancestors(step).flatMap((ancestor) => round.runs.get(ancestor) ?? []);

/**
 * Returns the runs of which one decides for a parent in a round. For a parent that the round does
 * not reach, these are its newest run when the round began, and the runs that were active since.
 */
function deciding(book: RunBook, round: Round, parent: string): readonly (Run | undefined)[] {
  if (book.reaches(round, parent)) return [round.runs.get(parent)];
  const runs = [...book.runs.values()].filter(({ step }) => step === parent);
  const newest = runs.findLast(({ created }) => created < round.began);
  const later = runs.filter(
    ({ createdAt, tasks }) =>
      createdAt >= (newest?.createdAt ?? '') || tasks.some(({ ended }) => ended > round.began),
  );
  return [newest, ...later];
}

const repairs = ({ requests }: Run): number =>
  requests.filter((request) => request === 'retry' || request === 'succeed').length;

/** The owner may retry a run that was skipped because a parent had no run, to go on without it. */
function neededParents(
  { step, round, requests, parents }: Run,
  { graph }: RunBook,
): readonly string[] {
  if (step === CLEAN_UP || step === round.first) return [];
  return (graph[step] ?? []).filter(
    (parent) => !requests.includes('retry') || parents.some((name) => name.startsWith(parent)),
  );
}

/** What may not be true when a run gets a task. */
const WRONG_STARTS: Record<string, (run: Run, book: RunBook, pod: Pod) => boolean> = {
  'a step starts although a parent has not succeeded': (run, book) =>
    neededParents(run, book).some(
      (parent) => !deciding(book, run.round, parent).some(hasSucceeded),
    ),
  'a step starts beside a task of its parent': ({ step, round }, { graph }) =>
    (graph[step] ?? []).some((parent) => isLive(round.runs.get(parent))),
  'a run starts beside another of its CronJob': (run, { runs, overlapping }) =>
    !overlapping.has(run.step) &&
    [...runs.values()].some((other) => other !== run && other.step === run.step && isLive(other)),
  'a clean-up starts beside an earlier step': ({ step, round }, book) =>
    step === CLEAN_UP && runsBefore(book, round, step).some(isLive),
  'a step starts beside its clean-up': ({ step, round }, book) =>
    book.ancestors(CLEAN_UP).includes(step) && isLive(round.runs.get(CLEAN_UP)),
  'a step runs again without a repair': (run, book) => {
    const causes =
      run.step === CLEAN_UP
        ? [...book.runs.values()].filter(({ step }) => book.ancestors(CLEAN_UP).includes(step))
        : [run];
    return run.tasks.length > causes.reduce((count, cause) => count + repairs(cause), 1);
  },
  'a suspended step starts': (run) => run.isSuspended && repairs(run) === 0,
  'a task is told a wrong time': ({ round }, _book, { spec }) =>
    spec.containers[0]?.env?.find(({ name }) => name === 'MEZZO_SCHEDULED_TIME')?.value !==
    round.time,
};

export const judgeStart = (run: Run, book: RunBook, pod: Pod): readonly Finding[] =>
  Object.entries(WRONG_STARTS).flatMap(([kind, isWrong]) =>
    isWrong(run, book, pod) ? finding(kind, pod.metadata.name) : [],
  );

function lacksCleanUp(book: RunBook, round: Round): boolean {
  const began = round.runs.get(CLEAN_UP)?.tasks.at(-1)?.began ?? -1;
  const tasks = runsBefore(book, round, CLEAN_UP).flatMap((run) => run.tasks);
  return began < 0 || tasks.some(({ ended }) => ended > began);
}

function lacksTask(book: RunBook, round: Round, step: string): boolean {
  const run = round.runs.get(step);
  const request = run?.requests.at(-1);
  if (request === undefined ? run?.isSuspended : request !== 'retry') return false;
  if (hasSucceeded(run) || run?.tasks.some(({ began }) => began > run.requested)) return false;
  return (step === round.first ? [] : (book.graph[step] ?? []))
    .flatMap((parent) => deciding(book, round, parent))
    .every((parent) => hasSucceeded(parent) && !isEndedByOwner(parent));
}

/** Returns what is still due although nothing changes any more. */
export function* judgeRest(book: RunBook): Generator<Finding> {
  if (book.rounds.size === 0) yield finding('the pipeline never starts', 'it has no run');
  for (const run of book.runs.values())
    if (isLive(run)) yield finding('a task never stops', run.name);
  for (const [key, round] of book.rounds)
    for (const step of Object.keys(book.graph).filter((name) => book.reaches(round, name))) {
      if (step === CLEAN_UP && lacksCleanUp(book, round))
        yield finding('no clean-up follows the last task', `${step} ${key}`);
      if (step !== CLEAN_UP && lacksTask(book, round, step))
        yield finding('a step that is due does not run', `${step} ${key}`);
    }
}

import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { ClusterWatch } from '../clusterWatch.ts';
import { type Chapter, type Statuses, statusOf } from './chapter.ts';
import { judgeChapter, PROMISES, type Verdict } from './judgeChapter.ts';
import { namespaceOf } from './manifests.ts';
import { describeCluster, describeStep, type Step, type Story } from './story.ts';
import { StoryCluster } from './storyCluster.ts';
import { Users } from './users.ts';

/** A step ends when all its promises have been kept for this long. */
const STEADY_MS = 5_000;
/** Covers the back-off of a Job after four crashes, which is 80 s. Outages do not count. */
const PATIENCE_MS = 100_000;
/** All stories share one limit of victims per minute for fair shares; a CronJob runs once a minute. */
const LONG_PATIENCE_MS = 180_000;
const TICK_MS = 500;

export interface Stage {
  readonly kube: KubeApi;
  readonly watch: ClusterWatch;
  /** True from a kill of the operator until its successor has had time to act. */
  readonly isOperatorAway: () => boolean;
}

export interface Outcome {
  readonly seed: number;
  /** The last verdicts of every step. A story ends with its first step that has a fault. */
  readonly verdicts: readonly Verdict[];
  /** Set if the story could not be played. */
  readonly error: string | undefined;
  /** The story and what went wrong, for people. Empty if nothing did. */
  readonly report: readonly string[];
}

export const timeOfDay = (): string => new Date().toISOString().slice(11, 19);

export async function playStory(stage: Stage, story: Story): Promise<Outcome> {
  const cluster = new StoryCluster(stage.kube, stage.watch, story);
  const users = new Users(stage.kube, stage.watch, story, cluster);
  const verdicts: Verdict[] = [];
  const lines = [describeCluster(story)];
  let error: string | undefined;
  const faults = () => verdicts.flatMap(({ fault }) => fault ?? []);
  try {
    await cluster.setUp();
    for (const [index, step] of story.steps.entries()) {
      lines.push(`${timeOfDay()} ${describeStep(step)}`);
      verdicts.push(...(await playStep(stage, users, story, index)));
      lines.push(`           ready: ${describeStatuses(users.statuses)}`);
      if (faults().length > 0) break;
    }
    if (faults().length > 0)
      lines.push(...faults().map((fault) => `WRONG: ${fault}`), ...(await cluster.describe()));
    await cluster.tearDown();
  } catch (cause) {
    error = errorMessage(cause);
    lines.push(`WRONG: the story could not be played: ${error}`);
  }
  const report = error === undefined && faults().length === 0 ? [] : lines;
  return { seed: story.seed, verdicts, error, report };
}

const describeStatuses = (statuses: Statuses): string =>
  Object.entries(statuses)
    .map(([name, { ready }]) => `${name} ${ready}`)
    .join(', ');

async function playStep(
  stage: Stage,
  users: Users,
  story: Story,
  index: number,
): Promise<readonly Verdict[]> {
  const step = story.steps[index] as Step;
  const chapter = recordChapter(stage, users, {
    story,
    earlier: story.steps.slice(0, index),
    step,
  });
  await users.take(step);
  const isSlow = step.kind === 'relief' || story.reclaim === 'FairShare';
  let deadlineMs = performance.now() + (isSlow ? LONG_PATIENCE_MS : PATIENCE_MS);
  for (let keptSinceMs = performance.now(); ; await sleep(TICK_MS)) {
    if (stage.isOperatorAway()) deadlineMs += TICK_MS;
    await users.work();
    const verdicts = judgeChapter(chapter());
    const broken = verdicts.filter(({ fault }) => fault !== undefined);
    const nowMs = performance.now();
    if (broken.length > 0) keptSinceMs = nowMs;
    if (nowMs - keptSinceMs >= STEADY_MS || (broken.length > 0 && nowMs > deadlineMs))
      return verdicts;
    const final = broken.filter(({ promise }) => PROMISES[promise].isFinal);
    if (final.length > 0) return final;
  }
}

/** Follows every change of the statuses from now on. The result returns the chapter so far. */
function recordChapter(
  { watch, isOperatorAway }: Stage,
  users: Users,
  written: Pick<Chapter, 'earlier' | 'step'> & { readonly story: Story },
): () => Chapter {
  const before = users.statuses;
  const emptied = new Set<string>();
  let outsiders = statusOf(before, 'outside').ready;
  let takenInOutage = 0;
  watch.listen(namespaceOf(written.story, 'home'), () => {
    for (const [name, { ready }] of Object.entries(users.statuses))
      if (ready === 0) emptied.add(name);
  });
  watch.listen(namespaceOf(written.story, 'outside'), () => {
    const { ready } = statusOf(users.statuses, 'outside');
    if (isOperatorAway()) takenInOutage += Math.max(0, ready - outsiders);
    outsiders = ready;
  });
  return () => ({
    ...written,
    before,
    now: users.statuses,
    emptied,
    takenInOutage,
    spareUnits: users.spareUnits,
  });
}

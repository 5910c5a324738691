import { compact, describeCluster } from '../model/narrate.ts';
import { judgeUsageHistory } from '../model/shares/usageHistory.ts';
import { playPipeline } from '../pipelines/runStory.ts';
import { playFreshLeader, playPlenty } from '../progress/endings.ts';
import type { RunResult } from '../runResult.ts';
import { playNight } from '../safety/reports/night.ts';
import type { StoryOptions } from '../stage.ts';
import { watchFeatures } from './coverage.ts';
import { act } from './events.ts';
import { JUDGES } from './judges/judges.ts';
import { REFERENCE_JUDGES } from './judges/references.ts';
import { type JudgeOf, Run } from './run.ts';
import type { Action, Period, Story } from './story.ts';

type Table = {
  readonly [Kind in Period['kind']]: (
    run: Run,
    period: Period & { kind: Kind },
  ) => Promise<unknown>;
};

export const PERIODS: Table = {
  wait: (run, { seconds, until }) => run.wait(seconds, until),
  rest: (run, { quietSeconds }) => run.rest(quietSeconds && 1000 * quietSeconds),
  pastUse: (run) => Promise.resolve(judgeUsageHistory(run)),
  freshLeader: playFreshLeader,
  plenty: playPlenty,
  async pipeline(run) {
    // The node has room for all waiting tasks too, so that each step can start when it is due.
    act(run, { kind: 'node', name: 'node-large', cpus: 96 });
    await run.rest();
    if (run.hasFailed) return;
    let retries = 0;
    const addNode = () => act(run, { kind: 'node', name: `node-retry-${++retries}`, cpus: 4 });
    run.findings.push(...(await playPipeline(run.stage, run.seed, addNode)));
  },
  night: async (run, night) =>
    run.findings.push(...(await playNight(night, run.stage, run.webhooks))),
};

const isPeriod = (action: Action): action is Period => action.kind in PERIODS;

function playPeriod(run: Run, period: Period): Promise<unknown> {
  const playIt: (run: Run, period: never) => Promise<unknown> = PERIODS[period.kind];
  return playIt(run, period as never);
}

export const ALL_JUDGES: readonly JudgeOf[] = [...JUDGES, ...REFERENCE_JUDGES];

/** Plays a story with the real operator, and stops at the first finding. */
export async function play(
  story: Story,
  options: StoryOptions,
  judges = ALL_JUDGES,
): Promise<RunResult> {
  const run = new Run(story, options);
  const { history, api } = run.stage;
  const features = watchFeatures(api);
  const { actions, ...settings } = story;
  run.begin(judges.flatMap((judgeOf) => judgeOf(run) ?? []));
  history.record('==>', `settings ${compact(settings)}`);
  for (const action of actions) {
    if (run.hasFailed) break;
    if (isPeriod(action)) await playPeriod(run, action);
    else act(run, action);
  }
  for (const { onEnd } of run.judges) if (!run.hasFailed) await onEnd?.();
  if (history.keepsLines)
    for (const line of describeCluster(run.observer.cluster)) history.note('at the end', line);
  return { ...run.stage.close(run.findings), features: features(run.stage.failedWrites) };
}

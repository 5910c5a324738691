import { parseKey } from '../../../common/model/keys.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { repeat } from '../../../common/ports/clock.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { createSqlJournal } from '../../../operator/src/journal/store/sqlJournal.ts';
import { startHttpFront } from '../../support/fakeApi/httpFront.ts';
import { startWholeOperator, type WholeOperator } from '../../support/wholeOperator.ts';
import { CatchUpClock } from './catchUpClock.ts';
import type { Story } from './story.ts';
import { exec, logOf, reportUsage, stepsOf } from './workloads.ts';

const MINUTE_MS = 60_000;

/** This user may only read the namespace `shop`. All other users have every permission. */
export const GUEST = 'guest';
const may = (user: string, what: string): boolean =>
  user !== GUEST || /^(get|list) \S+ in shop$/.test(what);

const CONFIG = {
  // Long timeouts, so that ended tasks and silent agents do not change during tests and
  // screenshots.
  retentionMs: 30 * MINUTE_MS,
  lostAfterMs: 30 * MINUTE_MS,
  sizingWindowMs: 10 * MINUTE_MS,
  // The in-memory API server sends no bookmarks, so idle watches would be reported as stale.
  watchSilentMs: MINUTE_MS,
  // Fewer idle allocation cycles make the story faster to play.
  safetyNetMs: MINUTE_MS,
};

/** The operator with a journal, running against an in-memory API server. */
export interface DemoCluster {
  readonly clock: CatchUpClock;
  readonly operator: WholeOperator;
  readonly apiServerUrl: string;
  /** Runs the story, up to the present. */
  play(): Promise<void>;
  /** `namespace/name` of the job's tasks in this phase, newest first. */
  tasksOf(job: string, phase: 'Running' | 'Failed'): readonly string[];
  stop(): Promise<void>;
}

/** Starts an empty cluster whose clock is set to one minute before the story begins. */
export async function startDemoCluster(story: Story): Promise<DemoCluster> {
  const clock = new CatchUpClock(((story[0]?.[0] ?? 0) + 1) * MINUTE_MS);
  const journal = createSqlJournal({ kind: 'file', path: ':memory:' });
  const operator = await startWholeOperator({
    nodes: 0,
    clock,
    config: { ...CONFIG, runner: { image: 'mezzo:1', maxBytes: 2 ** 30, volume: 'copy' } },
    journal,
    logUrl: 'https://logs.example.com/{namespace}/{pod}',
    startMs: 2_000,
    stepsOf,
  });
  const { api, url } = operator;
  const log = (key: string) => {
    const pod = api.peek(PODS, parseKey(key)) as Pod | undefined;
    return pod && logOf(pod);
  };
  const front = await startHttpFront({ api, may, log, exec });
  repeat(clock, 30_000, () => reportUsage(operator));
  const stopping = new AbortController();
  return {
    clock,
    operator,
    apiServerUrl: front.url,
    async play() {
      for (const [minutesAgo, act] of story) {
        await clock.catchUp(minutesAgo * MINUTE_MS);
        await act(api, { url, stopped: stopping.signal });
      }
      await clock.catchUp(0);
    },
    tasksOf: (job, phase) =>
      [...(api.all(PODS) as Iterable<Pod>)]
        .filter((pod) => pod.metadata.labels?.[LABEL.job] === job && pod.status?.phase === phase)
        .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`)
        .toReversed(),
    async stop() {
      stopping.abort();
      await front.stop();
      await operator.stop();
      await journal.close();
      clock.stop();
    },
  };
}

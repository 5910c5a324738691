import type { Kubectl } from '../../local-cluster/kubectl.ts';
import { until } from './until.ts';

export interface PodCallers {
  /** Returns the number of calls that have ended. */
  calls(): Promise<number>;
  hasReceived(answer: string): Promise<boolean>;
  /**
   * Waits until `calls` calls have been made, then stops. Returns how often each response was
   * received. Failed calls are counted by error.
   */
  stop(calls: number): Promise<ReadonlyMap<string, number>>;
}

const NAME = 'callers';
const REMOVE = ['delete', 'pod', NAME, '--grace-period=0', '--force', '--ignore-not-found'];
/** Stops the callers and waits for the calls in progress, which are counted too. */
const LAST_CALLS = 'touch /tmp/stop; while [ ! -e /tmp/ended ]; do sleep 0.1; done';
const SIDE_BY_SIDE = 4;
/**
 * A call fails after this long without a response. Otherwise it would hang for minutes and never be
 * counted.
 */
const TIMEOUT_SECONDS = 30;
/**
 * Pause between calls. Together the callers make about 100 calls per second, which is the maximum
 * for two tasks with 50m CPU each.
 */
const PAUSE_SECONDS = 0.03;

/** Calls a URL repeatedly from inside the cluster, with a new connection each time. */
export async function startPodCallers(kubectl: Kubectl, url: string): Promise<PodCallers> {
  const call = `timeout ${TIMEOUT_SECONDS} wget -q -O - ${url} >>/tmp/answers.$1 2>&1 || echo "failed with $?" >>/tmp/answers.$1`;
  const script = `call() { while [ ! -e /tmp/stop ]; do ${call}; sleep ${PAUSE_SECONDS}; done; }; for n in $(seq ${SIDE_BY_SIDE}); do call $n & done; wait; touch /tmp/ended; sleep 3600`;
  const image = ['--image=busybox:1.36', '--restart=Never'];
  // A failed test leaves its callers behind.
  await kubectl(REMOVE);
  await kubectl(['run', NAME, ...image, '--command', '--', 'sh', '-c', script]);
  await kubectl(['wait', '--for=condition=Ready', `pod/${NAME}`, '--timeout=110s']);
  const read = async (): Promise<ReadonlyMap<string, number>> => {
    const text = await kubectl(['exec', NAME, '--', 'sh', '-c', 'sort /tmp/answers.* | uniq -c']);
    return new Map(
      text
        .trim()
        .split('\n')
        .map((line) => /^ *(\d+) (.*)$/.exec(line) ?? [])
        .map(([, count, answer = '']) => [answer, Number(count)]),
    );
  };
  const count = async (): Promise<number> =>
    [...(await read()).values()].reduce((sum, amount) => sum + amount, 0);
  return {
    calls: count,
    hasReceived: async (answer) => (await read()).has(answer),
    async stop(calls) {
      await until(`${calls} calls`, async () => (await count()) >= calls, 5 * 60_000);
      await kubectl(['exec', NAME, '--', 'sh', '-c', LAST_CALLS]);
      const answers = await read();
      await kubectl(REMOVE);
      return answers;
    },
  };
}

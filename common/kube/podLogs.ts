import type { Clock } from '../ports/clock.ts';
import type { PodLogs } from '../ports/podLogs.ts';
import { PODS } from '../schema/kubeKinds.ts';
import type { Caller } from './caller.ts';
import { objectPath, withQuery } from './paths.ts';

const DEADLINE_MS = 5_000;
const MAX_BYTES = 4 * 2 ** 20;

/** Reads logs through the API server. Lines beyond the first 4 MiB of the answer are left out. */
export const createPodLogs = (caller: Caller, clock: Clock): PodLogs => ({
  async tail(pod, container, tailLines) {
    const query = { container, tailLines, limitBytes: MAX_BYTES };
    const path = withQuery(objectPath(PODS, pod, 'log'), query);
    const late = new AbortController();
    const cancel = clock.setTimer(DEADLINE_MS, () =>
      late.abort(new Error(`no log within ${DEADLINE_MS} ms`)),
    );
    const chunks: Buffer[] = [];
    const call = { verb: 'get', method: 'GET', group: '', plural: 'pods/log', path } as const;
    await caller
      .stream({ ...call, signal: late.signal }, (chunk) => chunks.push(chunk))
      .finally(cancel);
    return Buffer.concat(chunks).toString().split('\n');
  },
});

import { LABEL } from '../../common/model/labels.ts';
import type { PodStore } from './podStore.ts';

const TASK_MS = 20;

/** Makes every task Pod start immediately and succeed shortly afterwards. */
export function runPods(pods: PodStore): void {
  pods.onCreated = ({ metadata: { name, namespace = '', labels } }) => {
    if (labels?.[LABEL.framework] === undefined) return;
    const key = { name, namespace };
    const startTime = new Date().toISOString();
    const container = (state: object, ready: boolean) => [
      { name: 'task', image: 'busybox:1', ready, state },
    ];
    // The timer starts only now. In a busy process it could otherwise fire before the Pod runs.
    setImmediate(() => {
      pods.report(key, {
        phase: 'Running',
        startTime,
        containerStatuses: container({ running: { startedAt: startTime } }, true),
      });
      setTimeout(finish, TASK_MS);
    });
    const finish = (): void => {
      const finishedAt = new Date().toISOString();
      const times = { startedAt: startTime, finishedAt };
      const terminated = { exitCode: 0, reason: 'Completed', ...times };
      pods.report(key, {
        phase: 'Succeeded',
        startTime,
        containerStatuses: container({ terminated }, false),
      });
    };
  };
}

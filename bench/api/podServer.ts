import { LABEL, TASK_FINALIZER } from '../../common/model/labels.ts';
import type { WatchEvent } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { directClient } from '../../test/support/fakeApi/directTransport.ts';
import { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { STATES, serveTasks, type TaskInfo, update } from './bareProtocol.ts';
import { PodStore } from './podStore.ts';
import { runPods } from './runPods.ts';

// The limit for `bench:api`: the bare server, plus what every operator must do with Pods. It creates
// one for each task, derives the updates from its watch, and releases the Pod after the last.

const namespace = 'tenants';
/** The phase of a Pod for each of `STATES`. */
const PHASES = [undefined, 'Running', 'Succeeded'];

const pods = new PodStore(directClient(new FakeApiServer({ clock: createSystemClock() }), 'bare'));
/** By name. `next` is the first step that is not acknowledged. */
const tasks = new Map<string, { framework: string; reached: number; next: number }>();

const podOf = (framework: string, { task_id, command }: TaskInfo): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    namespace,
    name: task_id.value,
    labels: { [LABEL.framework]: framework },
    finalizers: [TASK_FINALIZER],
  },
  spec: {
    nodeName: 'node-1',
    containers: [{ name: 'task', image: 'busybox:1', command: ['sh', '-c', command.value] }],
  },
});

function observe(event: WatchEvent<Pod>): void {
  if (event.kind === 'bookmark') return;
  const { metadata, status } = event.object;
  const task = tasks.get(metadata.name);
  if (task === undefined) return;
  task.reached = PHASES.indexOf(status?.phase);
  if (task.reached === task.next) update(task.framework, { value: metadata.name }, task.next);
}

async function release(name: string): Promise<void> {
  tasks.delete(name);
  await pods.patch(PODS, { namespace, name }, 'merge', { metadata: { finalizers: [] } });
  await pods.delete(PODS, { namespace, name });
}

runPods(pods);
const { resourceVersion } = await pods.list(PODS, {});
void pods.watch(PODS, { resourceVersion, timeoutSeconds: 86_400 }, observe, AbortSignal.any([]));
serveTasks({
  launch(framework, task) {
    tasks.set(task.task_id.value, { framework, reached: -1, next: 0 });
    void pods.create(PODS, podOf(framework, task));
  },
  acknowledge(framework, id, step) {
    const task = tasks.get(id.value);
    if (task === undefined) return;
    task.next = step + 1;
    if (task.next === STATES.length) void release(id.value);
    else if (task.next <= task.reached) update(framework, id, task.next);
  },
});

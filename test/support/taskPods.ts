import { frameworkId, rolePath } from '../../common/model/ids.ts';
import type { Container, Pod } from '../../common/schema/kubeObjects.ts';
import { withoutNulls } from '../../common/schema/mesos/lenient.ts';
import { TaskInfo } from '../../common/schema/mesos/task.ts';
import type { PodContext } from '../../operator/src/mesos/frameworks/pod/podContext.ts';
import { taskToPod } from '../../operator/src/mesos/frameworks/pod/taskToPod.ts';
import { taskInfo } from './frameworkHarness.ts';

/** Context of a typical framework, which has no task privileges. */
export const POD_CONTEXT: PodContext = {
  place: {
    id: frameworkId('FW_1'),
    namespace: 'tenants',
    objectName: 'fw-1',
    objectUid: 'uid-1',
  },
  role: rolePath('eng/web'),
  podTemplate: undefined,
  defaultImage: 'busybox:1',
  runAsUser: 65534,
  fetcher: { image: 'mezzo:1', maxBytes: 1_000_000 },
  offeredPorts: [{ begin: 31_000, end: 31_010 }],
};

export const parsedTask = (id: string, more: object = {}): TaskInfo =>
  TaskInfo.parse(withoutNulls(taskInfo(id, more)));

/** Translates a task to a Pod. Throws if the task is rejected. */
export function translatedPod(more: object = {}, context: PodContext = POD_CONTEXT): Pod {
  const translated = taskToPod(parsedTask('My.Task_1', more), context);
  if (!translated.ok) throw new Error(translated.refusal);
  return translated.value.pod;
}

export function translatedContainer(
  more: object = {},
  context: PodContext = POD_CONTEXT,
): Container {
  const [container] = translatedPod(more, context).spec.containers;
  if (container === undefined) throw new Error('the Pod has no container');
  return container;
}

/** Returns the reason why a task is rejected, or `accepted`. */
export function refusalOf(more: object, context: PodContext = POD_CONTEXT): string {
  const translated = taskToPod(parsedTask('t', more), context);
  return translated.ok ? 'accepted' : translated.refusal;
}

/** Returns the TaskInfo fields for a task that runs in a Docker image. */
export const dockerImage = (image: string, more: object = {}): object => ({
  container: { type: 'DOCKER', docker: { image, ...more } },
});

/** Returns the resources of a small task that uses these port ranges. */
export const withPorts = (...ranges: readonly (readonly [number, number])[]): object => ({
  resources: [
    { name: 'cpus', type: 'SCALAR', scalar: { value: 0.1 } },
    {
      name: 'ports',
      type: 'RANGES',
      ranges: { range: ranges.map(([begin, end]) => ({ begin, end })) },
    },
  ],
});

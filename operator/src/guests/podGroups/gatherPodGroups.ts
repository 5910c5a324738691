import type { GroupReading } from '../../../../common/model/guest.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { World } from '../../runtime/world.ts';
import { customKind } from '../../tasks/gangKinds/gangKind.ts';
import { needsPodGroup, POD_GROUP, podGroupOf } from '../rules/podGroups.ts';
import { decidePodGroup, type PodGroupSpec } from './decidePodGroup.ts';

const POD_GROUPS = customKind('scheduling.k8s.io', 'v1beta1', 'PodGroup');

interface Sources {
  readonly api: Pick<KubeApi, 'get'>;
  readonly world: Pick<World, 'pods'>;
}

/** Reads the PodGroups of Pods of one namespace, and returns the field `group` of each Pod's reading. */
export async function gatherPodGroups(sources: Sources, pods: readonly Pod[]) {
  const groups = new Map<string | undefined, GroupReading>();
  for (const pod of pods.filter(needsPodGroup))
    if (!groups.has(podGroupOf(pod))) groups.set(podGroupOf(pod), await readGroup(sources, pod));
  return (pod: Pod) => {
    const group = groups.get(podGroupOf(pod));
    return group && { group };
  };
}

async function readGroup({ api, world }: Sources, pod: Pod): Promise<GroupReading> {
  const [namespace = '', name = ''] = [pod.metadata.namespace, podGroupOf(pod)];
  try {
    const { spec } = await api.get<KubeObject & { spec: PodGroupSpec }>(POD_GROUPS, {
      namespace,
      name,
    });
    return decidePodGroup(spec, world.pods.byIndex(POD_GROUP, `${namespace}/${name}`));
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'forbidden')) throw error;
    // An API server that does not serve the kind answers without the name.
    const isMissing = error.message.includes(`"${name}" not found`);
    return isMissing ? { kind: 'missing' } : { kind: 'unreadable', error: error.message };
  }
}

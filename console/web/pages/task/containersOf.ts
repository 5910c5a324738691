import type { Pod } from '../../../../common/schema/kubeObjects.ts';

const DEFAULT_CONTAINER_ANNOTATION = 'kubectl.kubernetes.io/default-container';

/**
 * The containers of a Pod whose logs can be read: the default one of kubectl first, init containers
 * last.
 */
export function containersOf(pod: Pod | undefined): readonly string[] {
  if (pod === undefined) return [];
  const { containers, initContainers = [] } = pod.spec;
  const names = [...containers, ...initContainers].map(({ name }) => name);
  const usual = pod.metadata.annotations?.[DEFAULT_CONTAINER_ANNOTATION];
  return usual !== undefined && names.includes(usual)
    ? [usual, ...names.filter((name) => name !== usual)]
    : names;
}

import { DEFAULT_CONTAINER_ANNOTATION } from '../../../../common/model/inspect/defaultContainer.ts';
import { RUNNER_NAME } from '../../../../common/model/processes/runnerLayout.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';

/**
 * Returns the containers of a Pod whose logs can be read. kubectl's default container comes first,
 * and init containers come last. The runner's installer is left out: it writes nothing but an error,
 * which becomes the task's message.
 */
export function containersOf(pod: Pod | undefined): readonly string[] {
  if (pod === undefined) return [];
  const { containers, initContainers = [] } = pod.spec;
  const names = [...containers, ...initContainers]
    .map(({ name }) => name)
    .filter((name) => name !== RUNNER_NAME);
  const usual = pod.metadata.annotations?.[DEFAULT_CONTAINER_ANNOTATION];
  return usual !== undefined && names.includes(usual)
    ? [usual, ...names.filter((name) => name !== usual)]
    : names;
}

import type { TaskGroup } from '../../../common/model/job.ts';
import { selects } from '../../../common/model/labelSelector.ts';
import { HOSTNAME_LABEL } from './nodeTerms.ts';

/**
 * True if later Pods must start on the node of the group's task. Such a task takes the node with the
 * most room, because in the smallest gap that fits it, none could follow.
 *
 * That is so if the Pod has a required affinity, by hostname, to Pods with its own labels. Mezzo cannot
 * see the affinity of Pods that do not exist yet, so it recognises Tekton's affinity assistant by label.
 * Source: Tekton, `pkg/reconciler/pipelinerun/affinity_assistant.go`.
 */
export function mustBeJoined({ placement }: TaskGroup): boolean {
  if (placement === undefined) return false;
  const { labels, podAffinity } = placement;
  return (
    labels['app.kubernetes.io/component'] === 'affinity-assistant' ||
    podAffinity.some(
      (term) => term.topologyKey === HOSTNAME_LABEL && selects(term.selector, labels),
    )
  );
}

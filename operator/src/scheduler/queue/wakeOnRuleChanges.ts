import type { TaskGroup } from '../../../../common/model/job.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { isNodeChange } from '../../capacity/changes.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import type { World } from '../../runtime/world.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { Lines } from './lines.ts';

/**
 * Wakes the lines that a rule about other Pods keeps waiting. Such a rule covers a topology domain,
 * so a change on one agent can open others: a Pod that the rule counts, a node, or a namespace.
 */
export function wakeOnRuleChanges({ pods, nodes, namespaces }: World, lines: Lines): void {
  nodes.subscribe(
    (event) => lines.ruled.size > 0 && isNodeChange(event) && lines.wake(lines.ruled),
  );
  namespaces.subscribe(() => lines.wake(lines.ruled));
  pods.subscribe((event) => {
    const versions = event.kind === 'modified' ? [event.previous, event.object] : [event.object];
    for (const line of lines.ruled)
      if (versions.some((pod) => mayCount(line.group, pod))) lines.wake([line]);
  });
}

function mayCount(group: TaskGroup, pod: Pod): boolean {
  const [own, other] = [groupPlacement(group), seenPodOf(pod).placement];
  return (
    taskViewOf(pod).jobUid === group.jobUid ||
    other.podAntiAffinity.some(({ selector }) => selects(selector, own.labels)) ||
    [own.podAffinity, own.podAntiAffinity, own.spread].some((rules) =>
      rules.some(({ selector }) => selects(selector, other.labels)),
    )
  );
}

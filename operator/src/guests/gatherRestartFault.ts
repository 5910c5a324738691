import type { JobFault, TaskGroup } from '../../../common/model/job.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isNodeReady } from '../capacity/agents.ts';
import { gatherGangRoom } from '../jobs/gang/gatherGangRoom.ts';
import { gatherJobPolicy } from '../jobs/shared/gatherJobPolicy.ts';
import type { World } from '../runtime/world.ts';
import type { Vacancy } from '../scheduler/holds/vacancy.ts';
import { decideGuestGang, type GuestGangFacts } from './decideGuestGang.ts';
import { gatherGangBounds } from './gatherGangBounds.ts';
import { guestGangExcess } from './rules/excess.ts';
import { isGuestPod } from './rules/members.ts';

/**
 * Returns why a gang that has only vacancies could not start again on the nodes that are up and
 * open. Its owner may create no Pod until the old ones are gone, so these stand in for the new ones.
 */
export function gatherRestartFault(
  world: World,
  facts: GuestGangFacts,
  { key, vacancies }: { readonly key: string; readonly vacancies: readonly Vacancy[] },
): JobFault | undefined {
  const { members } = facts;
  if (vacancies.length === 0 || members.staying.length > 0 || world.canGrow) return undefined;
  // A stored vacancy has no spec.
  const left = vacancies.flatMap(({ old }) => ('spec' in old.pod ? (old.pod as Pod) : []));
  const failed = members.ended.filter(({ status }) => status?.phase === 'Failed');
  const old = [...failed, ...left.filter(isGuestPod), ...members.leaving];
  const gated = [
    ...new Map([...old, ...members.gated].map((pod) => [pod.metadata.name, pod])).values(),
  ];
  const plan = decideGuestGang({ ...facts, members: { ...members, gated: gated.reverse() } });
  if (plan?.gang === undefined) return undefined;
  const { gang, head, parts } = plan;
  const nodes = world.nodes.list().filter((node) => isNodeReady(node) && !node.spec?.unschedulable);
  const bounds = gatherGangBounds(world, plan, { key, staying: [], gathering: undefined, nodes });
  const samples = parts.map(({ name, like, pod }) => ({
    podName: pod.metadata.name,
    group: bounds.confine({ ...like, gang: gang.parts ? { ...gang, part: name } : gang }),
  }));
  const gangRoom = (group: TaskGroup) => gatherGangRoom(world, group, nodes);
  return guestGangExcess(head, samples, {
    policy: { ...gatherJobPolicy(world), gangRoom },
    bounds,
  });
}

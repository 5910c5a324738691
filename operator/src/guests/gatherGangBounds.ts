import {
  isAuxiliary,
  isInMainPart,
  type MemberBatch,
  sizeOfBatches,
} from '../../../common/model/gang.ts';
import type { JobFault, TaskGroup } from '../../../common/model/job.ts';
import { amountOf, type Resources, sumOf } from '../../../common/model/resources.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { attributesOf, isNodeReady, nodeCapacity } from '../capacity/agents.ts';
import { gangOfMember, partNameOf } from '../placement/gangParts.ts';
import { gangDomainOf } from '../placement/gangStarts.ts';
import {
  isPossibleNode,
  poolOfAgent,
  poolOfNode,
  possiblePools,
} from '../placement/gather/possibleNodes.ts';
import type { World } from '../runtime/world.ts';
import type { Vacancy } from '../scheduler/holds/vacancy.ts';
import type { StoredAccumulation } from '../scheduler/workload.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { gatherDomain, withDomain } from '../workloads/gangDomain.ts';
import { gatherGangPools, withGangPools } from '../workloads/gangPools.ts';
import { gatherGangRoom } from '../workloads/gatherGangRoom.ts';
import { gatherJobPolicy } from '../workloads/gatherJobPolicy.ts';
import { decideGuestGang, type GuestGangFacts, type GuestGangPlan } from './decideGuestGang.ts';
import { type GangBounds, type GangShortage, guestGangExcess, updatedBy } from './rules/excess.ts';
import { type GuestPod, isGuestPod } from './rules/members.ts';

interface Whereabouts {
  readonly key: string;
  readonly staying: readonly GuestPod[];
  readonly gathering: StoredAccumulation | undefined;
  /** The nodes that count for a shortage. The default is all. */
  readonly nodes?: readonly Node[];
}

/**
 * Reads the bounds within which a gang of guests must run: the pools and the topology domain to
 * which its admitted members tie the others, and whether the nodes could hold the gang at all. A
 * gang has *parts*, such as a leader and workers, which may run in different pools.
 */
export function gatherGangBounds(
  world: World,
  plan: GuestGangPlan,
  where: Whereabouts,
): GangBounds {
  const topologyKey = plan.head.guest.gang?.topologyKey;
  const domain = gatherDomain(world, topologyKey, where.staying.map(taskViewOf));
  // In a gang with only one kind of member, the `part` of each group is undefined.
  const hasParts = plan.gang?.parts !== undefined;
  const poolsByPart = new Map(
    plan.parts.map(({ name }) => [
      hasParts ? name : undefined,
      poolsOfPart(world, plan, where, name),
    ]),
  );
  const inPools = (group: TaskGroup): TaskGroup => {
    const own = poolsByPart.get(group.gang?.part) ?? [];
    return plan.isForming || own.length > 0 ? withGangPools(world, group, own) : group;
  };
  return {
    confine: (group) => withDomain(inPools(group), domain),
    hasNoPool: (group) => world.pools.size > 0 && possiblePools(world, group).size === 0,
    // If an autoscaler can add nodes (`canGrow`), the present nodes do not bound the gang.
    shortageOf: (batches) => (world.canGrow ? undefined : shortageOf(world, batches, where.nodes)),
  };
}

/**
 * Returns the pools in which a part runs or has room. If there are none, the part follows the
 * running members of the gang. An *auxiliary* part, such as the launcher of GPU workers, neither
 * follows nor leads.
 */
function poolsOfPart(
  world: World,
  { gang }: GuestGangPlan,
  { key, staying, gathering }: Whereabouts,
  part: string,
): readonly string[] {
  if (world.pools.size === 0) return [];
  const ids = { jobKey: key, jobUid: key };
  if (gang?.parts === undefined)
    return gatherGangPools(world, { ...ids, tasks: staying.map(taskViewOf), gathering });
  const tasks = staying.filter((pod) => partNameOf(pod) === part).map(taskViewOf);
  // `gatherGangPools` remembers the pools of a split gang by these ids, so each part has its own.
  const running = gatherGangPools(world, { ...ids, jobUid: part, tasks });
  // While a gang starts, its stored accumulation holds the room of the members that are still to come.
  const places = gathering?.phase === 'Starting' && staying.length > 0 ? gathering.places : [];
  const held = places.flatMap((place) => {
    const pool = place.part === part ? poolOfAgent(world, place.agent) : undefined;
    return pool ? [pool] : [];
  });
  const own = [...new Set([...running, ...held])];
  if (own.length > 0 || isAuxiliary({ ...gang, part })) return own;
  const leading = staying.filter((pod) => !isAuxiliary(gangOfMember(gang, pod)));
  return gatherGangPools(world, { ...ids, tasks: leading.map(taskViewOf) }, { remembers: false });
}

/**
 * Returns a resource of which the gang needs more than any one topology domain has, even on empty
 * nodes. Each batch is the minimum of one part.
 */
function shortageOf(
  world: World,
  batches: readonly MemberBatch[],
  among = world.nodes.list(),
): GangShortage | undefined {
  const nodesByPart = batches.map(({ group }) =>
    among.filter((node) => isPossibleNode(world, group, node)),
  );
  const hasPartWithoutNodes = nodesByPart.some(({ length }) => length === 0);
  // The pending report explains a part without nodes. Nodes do not show the devices of claims.
  if (hasPartWithoutNodes || batches.some(({ group }) => group.devices)) return undefined;

  // The main part chooses a pool. The whole gang runs there if every other part can and must follow.
  const poolsByPart = batches.map(({ group }) => possiblePools(world, group));
  const mainAt = batches.findIndex(({ group }) => isInMainPart(group.gang));
  const mainPools = poolsByPart[mainAt] ?? poolsByPart[0] ?? new Map();
  const canFollow = poolsByPart.every((own) =>
    [...mainPools.keys()].every((pool) => own.has(pool)),
  );
  const isInOnePool =
    canFollow && batches.every(({ group: { gang } }) => gang?.choosesPool && !isAuxiliary(gang));
  const usable = nodesByPart
    .flat()
    .filter((node) => !isInOnePool || mainPools.has(poolOfNode(node)));

  // Compare each resource that the gang needs with the domain that has the most of it.
  const bounds = {
    topologyKey: batches[0]?.group.gang?.topologyKey,
    choosesPool: isInOnePool || undefined,
  };
  const domains = Map.groupBy(new Set(usable), (node) =>
    gangDomainOf(bounds, attributesOf(node, world.agents.get(node.metadata))),
  );
  const totals: readonly Resources[] = Array.from(domains.values(), (some) =>
    sumOf(some.map(nodeCapacity)),
  );
  return Object.entries(sizeOfBatches(batches))
    .map(([name, needed]) => ({
      name,
      needed,
      isInOnePool,
      total: Math.max(...totals.map((total) => amountOf(total, name))),
    }))
    .find(({ needed, total }) => needed > total);
}

/**
 * Returns why a stopped gang could not start again on the usable nodes, so that its vacancies can be
 * freed. Its owner may create no Pod until the old ones are gone, so these stand in for the new ones.
 */
export function gatherRestartFault(
  world: World,
  facts: GuestGangFacts,
  { key, vacancies }: { readonly key: string; readonly vacancies: readonly Vacancy[] },
): JobFault | undefined {
  const { members } = facts;
  if (vacancies.length === 0 || members.staying.length > 0 || world.canGrow) return undefined;
  // A stored vacancy has no spec.
  const vacated = vacancies.flatMap(({ old }) => ('spec' in old.pod ? (old.pod as Pod) : []));
  const failed = members.ended.filter(({ status }) => status?.phase === 'Failed');
  const old = [...failed, ...vacated.filter(isGuestPod), ...members.leaving];
  // Of two Pods with one name, the later one in this list counts.
  const asIfGated = [
    ...new Map([...old, ...members.gated].map((pod) => [pod.metadata.name, pod])).values(),
  ];
  const plan = decideGuestGang({ ...facts, members: { ...members, gated: asIfGated.reverse() } });
  if (plan?.gang === undefined) return undefined;
  const { gang, head, parts } = plan;
  const nodes = world.nodes.list().filter((node) => isNodeReady(node) && !node.spec?.unschedulable);
  const bounds = gatherGangBounds(world, plan, { key, staying: [], gathering: undefined, nodes });
  const samples = parts.map(({ name, like, pod }) => ({
    podName: pod.metadata.name,
    group: bounds.confine({ ...like, gang: gang.parts ? { ...gang, part: name } : gang }),
  }));
  const gangRoom = (group: TaskGroup) => gatherGangRoom(world, group, nodes);
  const replaced = updatedBy(members.gated[0], vacancies);
  const policy = { ...gatherJobPolicy(world), replaced, gangRoom };
  return guestGangExcess(head, samples, { policy, bounds });
}

import type { PendingTask } from '../../../common/model/job.ts';
import { parseJobKey, parseKey } from '../../../common/model/keys.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import type { AdmissionPreview, PreviewedPod } from '../../../common/schema/http/whatIf.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import { Budgets } from '../placement/preemption/budgets.ts';
import { inSlices } from '../runtime/inSlices.ts';
import { tryEach } from '../runtime/tryEach.ts';
import type { World } from '../runtime/world.ts';
import type { PreemptionController } from '../scheduler/passes/preemptionController.ts';
import { readJobOf, whyJobWouldFail } from '../tasks/jobTracking.ts';
import { ownerKeyOfPod } from '../tasks/shownJob.ts';
import { asIfAdmitted, podSetKeysOf } from './guestBook.ts';
import type { ReadTools } from './guestTools.ts';
import { CONCURRENT_READS } from './podSetClaims.ts';
import { type GuestPod, membersAmong } from './rules/members.ts';
import { gatherSupposedClaims, supposeDemand } from './supposeDemand.ts';

interface Sources extends ReadTools {
  readonly sliceMs?: number | undefined;
  readonly preemption: Pick<PreemptionController, 'previewSupposed'>;
}

/**
 * Predicts what the label `mezzo.dev/admit=true` on namespaces would do: the role of each Pod,
 * whether it could be evicted, and the tasks that would be stopped in or for them. Changes nothing.
 */
export async function previewAdmission(
  sources: Sources,
  namespaces: readonly string[],
): Promise<AdmissionPreview> {
  const { world, preemption, clock, sliceMs = Infinity } = sources;
  const real = namespaces.flatMap((name) => world.pods.byIndex('dependsOn', `Namespace/${name}`));
  const { staying, gated } = membersAmong(
    await inSlices(admitEach(world, real), { clock, sliceMs }),
  );
  // `staying` Pods have their room, and `gated` ones wait for Mezzo, even if they have no gate.
  // The `added` Pods would wait only because of the label.
  const alreadyWaiting = new Set(membersAmong(real).gated.map(({ metadata }) => metadata.uid));
  const added = gated.filter(({ metadata }) => !alreadyWaiting.has(metadata.uid));
  const refusals = await gatherJobRefusals(sources, staying);
  let waiting: readonly PendingTask[] = [];
  for (const pods of Map.groupBy(added, ({ metadata }) => metadata.namespace).values())
    waiting = waiting.concat(await gatherDemand(sources, pods));
  const running = staying.flatMap((pod) => liveTaskOf(pod) ?? []);
  const { victims, truncated, essential } = await preemption.previewSupposed({
    running,
    waiting,
    refusals,
  });
  const budgets = new Budgets(world.budgets.list(), new Map());
  const addedBySet = new Map(added.map((pod) => [podSetKeysOf(pod)[0], pod]));
  return {
    pods: [...staying, ...gated]
      .map((pod) => describePod(pod, budgets, refusals))
      .map((pod) => ({
        ...pod,
        isEssential: pod.isPreemptible && essential.has(`${pod.namespace}/${pod.name}`),
      })),
    // An eviction is shown if the victim or the preemptor is in one of the namespaces.
    victims: victims.flatMap(({ forJob = '', ...victim }) => {
      const sides = [parseKey(victim.pod), parseJobKey(forJob)];
      if (!sides.some(({ namespace }) => namespaces.includes(namespace))) return [];
      const preemptor = addedBySet.get(forJob) ?? world.pods.byIndex('podSet', forJob)[0];
      return { ...victim, forJob: (preemptor && ownerKeyOfPod(preemptor)) ?? forJob };
    }),
    truncated,
  };
}

/** Yields after each Pod, so that a large namespace does not block the operator. */
function* admitEach(world: World, pods: readonly Pod[]): Generator<void, readonly Pod[]> {
  const admitted: Pod[] = [];
  for (const pod of pods) {
    admitted.push(asIfAdmitted(world, pod));
    yield;
  }
  return admitted;
}

function describePod(
  pod: GuestPod,
  budgets: Budgets,
  refusals: ReadonlyMap<string, string>,
): PreviewedPod {
  const { namespace, name, uid = '' } = pod.metadata;
  const { role, tier, isEvictable, fault } = pod.guest;
  const limit = isEvictable && pod.protectedBy !== undefined ? budgets.limitOf(pod) : undefined;
  return {
    namespace,
    name,
    role,
    isPreemptible: isEvictable && tier !== 'production' && !refusals.has(uid),
    refusal: fault?.message,
    obstacle:
      refusals.get(uid) ??
      (limit && `evictions are limited ${limit.cause}${aboutFairShare(pod, limit.left)}`),
  };
}

function aboutFairShare({ budget }: Pod, evictionsLeft: number): string {
  if (budget === undefined || evictionsLeft === 0) return '';
  const count = evictionsLeft === 1 ? 'none' : `at most ${evictionsLeft - 1}`;
  return `. A fair share takes ${count} of its Pods, because it leaves one eviction for drains`;
}

/** Returns why an eviction would fail a Pod's Job, by the uid of the Pod. */
async function gatherJobRefusals({ kube }: Sources, pods: readonly GuestPod[]) {
  const refusals = new Map<string, string>();
  const evictable = pods.filter(({ guest }) => guest.isEvictable);
  const read = async (siblings: readonly GuestPod[]): Promise<void> => {
    const harm = whyJobWouldFail(await readJobOf(kube, siblings[0] as GuestPod));
    if (harm !== undefined) for (const pod of siblings) refusals.set(pod.metadata.uid ?? '', harm);
  };
  const byController = Map.groupBy(evictable, (pod) => controllerOf(pod)?.uid);
  await tryEach([...byController.values()], read, CONCURRENT_READS);
  return refusals;
}

/** Returns the tasks of Pods that are pending already. Having no gate, they join no gang. */
async function gatherDemand(
  sources: Sources,
  pods: readonly GuestPod[],
): Promise<readonly PendingTask[]> {
  const claims = await gatherSupposedClaims(sources, pods);
  return [...Map.groupBy(pods, ({ guest }) => guest.set).values()].flatMap((ofSet) =>
    supposeDemand(sources, ofSet, claims).pending.map(({ task }) => task),
  );
}

import { errorMessage } from '../../common/model/errorMessage.ts';
import { ANNOTATION } from '../../common/model/labels.ts';
import { STALLED } from '../../common/model/progress.ts';
import type { Logger } from '../../common/ports/logger.ts';
import {
  type ChangePreview,
  type ClusterChange,
  policyKindOf,
} from '../../common/schema/changePreview.ts';
import { nameOf } from '../../common/schema/http/whatIfKinds.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../common/schema/mezzoKinds.ts';
import { SimulatedClock } from '../clock/simulatedClock.ts';
import { keepBudgets } from '../controllers/disruptionController.ts';
import { KubeScheduler } from '../controllers/kubeScheduler.ts';
import { directClient } from '../fakeApi/directTransport.ts';
import { BUILT_IN_KINDS, customKind } from '../fakeApi/kinds.ts';
import { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';
import { MEZZO_KINDS } from '../fakeApi/mezzoKinds.ts';
import { Kubelets } from '../kubelets/kubelets.ts';
import { applyChange } from './applyChange.ts';
import { createCopiedOperator, type OperatorConfig } from './copiedOperator.ts';
import { longestDelayMs } from './longestDelay.ts';
import { admitLike, replacePods } from './newPods.ts';
import { logPods, type PodLog } from './podLog.ts';
import type { Snapshot } from './snapshot.ts';

export interface Origin {
  readonly snapshot: Snapshot;
  readonly nowMs: number;
  readonly config: OperatorConfig;
}

/** The time in which a Pod starts or stops. */
const POD_MS = 1_000;
/** The copy skips time only between steps. A step has room for a search for victims and its evictions. */
const STEP_MS = 2_500;
/** Until then the jumps are short, so that the order of evictions stays true. */
const EXACT_MS = 120_000;
/** These stops follow from a Pod's own limits, and are no reason to wait for further ones. */
const BY_OWNER = new Set(['TaskKilled', 'RanTooLong']);

const elapsedMs = (clock: SimulatedClock): number => clock.monotonicMs() - STEP_MS;

/** Runs the operator on a copy for `seconds`, or else until all delays have passed since the last eviction. */
export async function runCopy(
  { snapshot, nowMs, config: installed }: Origin,
  change: ClusterChange,
  seconds?: number,
) {
  const topLevel = change.reclaim?.role === undefined ? change.reclaim?.policy : undefined;
  const sharing = { ...installed.sharing, ...(topLevel && { reclaim: topLevel }) };
  const config = { ...installed, sharing };
  const errors = new Set<string>();
  // The operator gets one step to read every object. No delay may run out in it, before the change.
  const clock = new SimulatedClock(nowMs - STEP_MS);
  const api = loadCopy(snapshot, clock, errors);
  replacePods(api, config.namespace);
  for (const [ref, objects] of snapshot) for (const object of objects) api.restore(ref, object);
  const silent = { debug() {}, info() {}, warn() {} };
  const log: Logger = { ...silent, error: (text) => errors.add(text), child: () => log };
  const kube = directClient(api, 'operator');
  const operator = createCopiedOperator({ kube, clock, log, config });
  const pods = logPods(api, operator, nowMs);
  await operator.start();
  if (!(await clock.runUntil(operator.isLeading, 60_000)))
    throw new Error(
      `the operator does not start on the copy of the cluster: ${[...errors].join('; ')}`,
    );
  await clock.advance(Math.max(0, nowMs - clock.nowMs()));
  const refusals = logRefusals(api);
  // The run without the change lasts as long as this one, so its delays must pass too.
  const formerDelayMs = longestDelayMs(api, installed);
  const changed = applyChange(api, change, config.namespace);
  const delayMs = Math.max(formerDelayMs, longestDelayMs(api, config));
  await passTime({ api, clock, pods }, (lastMs) => (seconds ? 1000 * seconds : lastMs + delayMs));
  return {
    seconds: Math.ceil(elapsedMs(clock) / 1000),
    victims: pods.victims(),
    starts: pods.starts(),
    roles: operator.roles(),
    refused: changed.flatMap((object) => refusals.get(nameOf(object)) ?? []),
    errors,
  };
}

function loadCopy(snapshot: Snapshot, clock: SimulatedClock, errors: Set<string>) {
  const onListenerError = (error: unknown) => errors.add(errorMessage(error));
  const known = new Set([...BUILT_IN_KINDS, ...MEZZO_KINDS].map(({ ref }) => ref));
  const owners = [...snapshot.keys()].filter((ref) => !known.has(ref));
  const kinds = [...MEZZO_KINDS, ...owners.map((ref) => customKind(ref))];
  const api = new MemoryApiServer({ clock, kinds, firstUid: 2 ** 32, onListenerError });
  api.clearsNominations = true;
  api.admissions.add(admitLike(api, (snapshot.get(PODS) ?? []) as Pod[]));
  const kubelets = new Kubelets(api, {
    startMs: () => POD_MS,
    stopMs: () => POD_MS,
    lifeOf: () => [],
    expireMs: ({ metadata }) => (metadata.annotations?.[ANNOTATION.intent] ? POD_MS : undefined),
  });
  for (const { metadata, status } of (snapshot.get(NODES) ?? []) as Node[])
    if (status?.conditions?.find(({ type }) => type === 'Ready')?.status !== 'True')
      kubelets.cutOff(metadata.name);
  Object.assign(new KubeScheduler(api), { backOffMs: 10_000, devices: { give: () => true } });
  keepBudgets(api);
  return api;
}

/**
 * A delay of reclaim can be a month, and the operator has timers of one second. So after a step in
 * which no Pod changed, the clock jumps as for a process that has slept. Every timer still fires,
 * but a repeating one only once for each jump. The jumps grow, so a month takes about thirty.
 */
async function passTime(
  { api, clock, pods }: { api: MemoryApiServer; clock: SimulatedClock; pods: PodLog },
  endMs: (lastEvictionMs: number) => number,
): Promise<void> {
  let busySteps = 0;
  let isBusy = false;
  api.onCommit(({ ref }) => void (isBusy ||= ref === PODS));
  for (;;) {
    isBusy = false;
    await clock.advance(STEP_MS);
    api.compact();
    const lastMs =
      1000 * (pods.victims().findLast(({ rule }) => !BY_OWNER.has(rule))?.afterSeconds ?? 0);
    const leftMs = endMs(lastMs) - elapsedMs(clock);
    if (leftMs <= 0) return;
    // Some Pods never come to rest, such as those that keep reserved capacity free.
    if (isBusy && (busySteps += 1) % 8 !== 0) continue;
    const quietMs = elapsedMs(clock) - lastMs;
    const jumpMs = elapsedMs(clock) < EXACT_MS ? quietMs / 4 : Math.max(quietMs, 8 * STEP_MS);
    clock.skip(Math.floor(Math.max(0, Math.min(leftMs - STEP_MS, jumpMs))));
  }
}

/**
 * Mezzo refuses an object as it tells Helm and Flux: by the condition Stalled. A refusal stands until
 * the object is ready, and so outlasts a window that ends on the copy.
 */
function logRefusals(api: MemoryApiServer) {
  const refusals = new Map<string, ChangePreview['refused'][number]>();
  api.onCommit(({ change: { object } }) => {
    if (!policyKindOf(object)) return;
    for (const { type, status, reason, message } of (object as RoleObject).status?.conditions ?? [])
      if (type === STALLED)
        refusals.set(nameOf(object), { object: nameOf(object), reason, message });
      else if (type === 'Ready' && status === 'True') refusals.delete(nameOf(object));
  });
  return refusals;
}

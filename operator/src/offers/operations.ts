import { type AgentId, type FrameworkId } from '../../../common/model/ids.ts';
import { lazy } from '../../../common/model/memo.ts';
import { amountOf, NO_RESOURCES, type Resources } from '../../../common/model/resources.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type { Inherited } from '../allocator/types.ts';
import { limitsBorrowers } from '../capacity/agents.ts';
import { ledgerOf } from '../capacity/ledger.ts';
import { slotsLeft } from '../capacity/podSlots.ts';
import { openHoldsNow } from '../capacity/snapshot.ts';
import type { OperationResult } from '../reservations/frameworkReservations.ts';
import { planOperation, type ReservationOperation } from '../reservations/planOperation.ts';
import { isVolumeOperation, planVolume, type VolumeOperation } from '../reservations/planVolume.ts';
import { isGated } from '../tasks/agentOfPod.ts';
import { withLentCpuAsLimit } from '../tasks/borrowerShape.ts';
import type { Launch, LaunchResult } from '../tasks/launcher.ts';
import { splitRevocable, usesVolume } from '../tasks/taskView.ts';
import type { AcceptedResources } from './acceptedResources.ts';
import { AdmittedFit } from './admittedFit.ts';
import type { CycleParts } from './cycleParts.ts';
import { LaunchRoom } from './launchRoom.ts';
import { placedPod } from './placedPod.ts';
import type { AcceptedLaunch, LaunchRequest, OfferOperation, OperationVerdict } from './types.ts';

interface Place {
  readonly agent: AgentId;
  /** The part of the task's resources that comes from reservations and volumes. */
  readonly reserved: Resources;
  readonly inherits?: Inherited | undefined;
  /** Set if the agent was chosen without knowing how admission changes the Pod. */
  readonly judge?: Launch['judge'];
}

interface OperationResults {
  /** One verdict per operation, in the same order. */
  readonly verdicts: readonly OperationVerdict[];
  readonly launches: readonly AcceptedLaunch[];
  /** Resources that no operation used. */
  readonly left: Pick<AcceptedResources, 'resources' | 'revocable'>;
}

/**
 * Runs operations on accepted offers in order; each uses the resources that the earlier operations
 * left.
 */
export class Operations {
  readonly #parts: CycleParts;
  readonly admitted: AdmittedFit;

  constructor(parts: CycleParts) {
    this.#parts = parts;
    this.admitted = new AdmittedFit(parts);
  }

  /** `offers` must not be empty, and all must be for the same agent. */
  carryOut(
    framework: FrameworkId,
    offers: readonly OutstandingOffer[],
    operations: readonly OfferOperation[],
  ): OperationResults {
    const { agent } = offers[0] as OutstandingOffer;
    const room = new LaunchRoom({
      offers,
      whyOverTier: (task) => this.admitted.whyOverTier(task),
      podSlots: this.#podSlotsFor(framework, agent),
      reservations: () => this.#parts.options.frameworkReservations.current(),
    });
    const { accepted } = room;
    const launches: AcceptedLaunch[] = [];
    const verdicts = operations.map((operation): OperationVerdict => {
      if (operation.kind !== 'launch') return this.#reserve(framework, agent, accepted, operation);
      const taken = room.take(operation.launch);
      if (!taken.ok) return taken.refusal;
      launches.push(this.#launch(framework, { agent, reserved: taken.value }, operation.launch));
      return { kind: 'launching', task: operation.launch.task, agent };
    });
    return { verdicts, launches, left: accepted };
  }

  /** An external framework does not get the Pod slots that are held for others. */
  #podSlotsFor(framework: FrameworkId, agent: AgentId): number {
    const { world, launcher } = this.#parts.options;
    const assumed = launcher.assumed(agent);
    const holds = openHoldsNow(world, assumed, this.#parts.agentCache.holds.get(agent) ?? []);
    const held = holds.filter((hold) => hold.podSlots > 0 && hold.framework !== framework);
    const ledger = ledgerOf(world.pods.byIndex('node', agent), assumed);
    return slotsLeft(world, agent, ledger) - held.length;
  }

  #launch(framework: FrameworkId, place: Place, launch: LaunchRequest): AcceptedLaunch {
    const { promise, resolve } = Promise.withResolvers<Awaited<AcceptedLaunch['result']>>();
    let added = NO_RESOURCES;
    const noteAndJudge: AdmittedFit['judge'] = (pod, effect, whyUnfit) => {
      added = splitRevocable(effect.added).resources;
      return this.admitted.judge(pod, effect, whyUnfit);
    };
    // A joining task creates no Pod, so admission cannot change it.
    const judge = launch.instead === undefined ? this.#judgeOf(launch, noteAndJudge) : undefined;
    this.start(launch, { ...place, judge }, (result) => {
      resolve({ isCreated: result.kind !== 'failed', added });
      if (result.kind === 'failed')
        this.#parts.connected.callbacks(framework)?.onLaunchFailed(launch.task, result.failure);
    });
    return { resources: launch.resources, revocable: launch.revocable, result: promise };
  }

  #judgeOf({ readFit }: LaunchRequest, judge: AdmittedFit['judge']): Launch['judge'] {
    const { launcher } = this.#parts.options;
    if (readFit === undefined) return judge;
    return readFit().then((whyUnfit) => (pod, effect) => {
      const { name, namespace } = pod.metadata;
      const others = lazy(() =>
        launcher
          .assumed()
          .filter(({ metadata }) => metadata.name !== name || metadata.namespace !== namespace),
      );
      const admitted = { ...pod, spec: { ...pod.spec, tolerations: effect.rules.tolerations } };
      return judge(pod, effect, whyUnfit(admitted, others));
    });
  }

  /** Creates or admits the Pod of a task that has been given its room. */
  start(
    launch: LaunchRequest,
    { agent, reserved, inherits, judge }: Place,
    done: (result: LaunchResult) => void,
  ): void {
    const { priorityClasses, launcher, metrics, world } = this.#parts.options;
    // Admission has given a guest its limits.
    const borrowsCpu = !launch.pod.guest && amountOf(launch.revocable, 'cpus') > 0;
    const mayBurst = borrowsCpu && limitsBorrowers(world.agents.get({ name: agent }));
    const built =
      borrowsCpu && !mayBurst
        ? { ...launch.pod, spec: withLentCpuAsLimit(launch.pod.spec) }
        : launch.pod;
    // kube-scheduler does not know which nodes have an actuator.
    const isOnlyHere =
      launch.isOnlyHere === true ||
      (isGated(built) && (mayBurst || this.#hasMezzoOnlyRestrictions()));
    const pod = placedPod({ ...launch, pod: built, isOnlyHere }, agent, reserved, priorityClasses);
    const { task, added, impersonate, instead, withOverhead } = launch;
    const placed = { task, pod, added, inherits, judge, impersonate, instead, withOverhead };
    launcher.launch(placed, (result) => {
      metrics.launch(result.kind);
      done(result);
      this.#parts.trigger();
    });
  }

  /**
   * True if an agent is unavailable for a reason that kube-scheduler cannot see: a freeze, a
   * maintenance window, an unresponsive node, paused devices or a reservation.
   * kube-scheduler sees only taints.
   */
  #hasMezzoOnlyRestrictions(): boolean {
    const { world, inMaintenance, suspects, reservations } = this.#parts.options;
    return (
      inMaintenance().size > 0 ||
      (suspects?.().size ?? 0) > 0 ||
      reservations().size > 0 ||
      world.nodes.list().some(({ status }) => status?.deviceFaults) ||
      world.agents.list().some(({ spec }) => spec?.freeze === true)
    );
  }

  #reserve(
    framework: FrameworkId,
    agent: AgentId,
    accepted: AcceptedResources,
    request: ReservationOperation | VolumeOperation,
  ): OperationVerdict {
    const { operation, record } = request;
    const { world, launcher, frameworkReservations } = this.#parts.options;
    // Capture the callbacks here, because the framework may reconnect before the operation ends.
    const callbacks = this.#parts.connected.callbacks(framework);
    const reservations = frameworkReservations.current();
    const isInUse = (name: string): boolean =>
      [...world.pods.byIndex('node', agent), ...launcher.assumed()].some((pod) =>
        usesVolume(pod, name),
      );
    const context = { framework, agent, reservations, isInUse };
    const plan = isVolumeOperation(request)
      ? planVolume(accepted.forReservations, request, context)
      : planOperation(accepted.forReservations, request, context);
    if (plan.kind === 'refused')
      return { kind: 'operationRefused', operation, message: plan.message };
    const done = (result: OperationResult): void => {
      callbacks?.onOperation?.(operation, result);
      this.#parts.trigger();
    };
    frameworkReservations.apply(plan, done, record);
    // This must come after `apply`, because only then is a newly created volume recognised as a
    // volume.
    accepted.replace(plan.offered);
    return { kind: 'reserving', operation };
  }
}

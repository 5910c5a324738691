import { ANNOTATION } from '../../../common/model/labels.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { add, isEmpty, type Resources } from '../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../common/model/result.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import { wouldExceed } from '../allocator/quotaCheck.ts';
import type { ClusterTotals, OfferFilter } from '../allocator/types.ts';
import { type TierGate, tierExcessSentence } from '../capacity/tierGate.ts';
import type { World } from '../runtime/world.ts';
import type { AdmissionEffect } from '../tasks/admissionEffects.ts';
import type { LaunchFailure } from '../tasks/launchFailure.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
import type { AgentCache } from './agents/agentCache.ts';
import { additionText, decideAddition, decideNodeFault } from './decideAdmittedFit.ts';
import { decideOverdrawn, type Rescind } from './decideRescinds.ts';

interface AdmittedFitOptions {
  readonly world: Pick<World, 'nodes' | 'quotas'>;
  readonly agentCache: AgentCache;
  /** Brings the agent cache up to date, and returns its sums. */
  readonly totals: () => ClusterTotals;
  readonly tiers: TierGate;
  readonly clock: Clock;
  readonly addFilter: (filter: OfferFilter) => void;
  /** Called when a task gets more than it took from its offer. */
  readonly onAddition: () => void;
  readonly otherCharges: () => number;
}

/**
 * How long a framework is not offered an agent on which its task did not fit. Otherwise it could
 * choose the same agent again at once. Source: Mesos, the default of `Filters.refuse_seconds`.
 */
const UNFIT_FILTER_MS = 5_000;

/**
 * Checks that a task of an external framework still fits its agent and its role's limits after
 * admission has changed its Pod. The framework chose the agent without knowing these changes.
 */
export class AdmittedFit {
  readonly #options: AdmittedFitOptions;
  #additions = 0;
  /** How many additions and other charges a cycle has compared with all outstanding offers. */
  #checked = { additions: 0, charges: 0 };

  constructor(options: AdmittedFitOptions) {
    this.#options = options;
  }

  /**
   * Returns the Pod to create, or why the task may not start.
   * Assumes: the ledger counts the Pod as it was written.
   */
  judge(pod: Pod, effect: AdmissionEffect): Result<Pod, LaunchFailure> {
    const { agentCache, clock, addFilter } = this.#options;
    const task = taskViewOf(pod);
    const verdict = this.#verdict(task, effect);
    if (verdict.ok || verdict.refusal.reason !== 'AgentUnfit') return verdict;
    const { framework, role, agent } = task;
    const { total = {}, revocable = {} } = agentCache.record(agent)?.facts.agent ?? {};
    const untilMs = clock.nowMs() + UNFIT_FILTER_MS;
    addFilter({ framework, role, agent, refused: total, refusedRevocable: revocable, untilMs });
    return verdict;
  }

  /**
   * Call this before a cycle reads the agents. Call the result after that cycle has rescinded the
   * offers that no longer fit.
   */
  beginCheck(): () => void {
    const counts = { additions: this.#additions, charges: this.#options.otherCharges() };
    return () => {
      this.#checked = counts;
    };
  }

  /**
   * Returns the offers of one accept call that no longer fit because of an addition or another charge
   * that no cycle has seen yet. A cycle that was under way may even have made them afterwards.
   */
  overdrawn(offers: readonly OutstandingOffer[]): readonly Rescind[] {
    const [first] = offers;
    const { world, agentCache, otherCharges } = this.#options;
    const isChecked =
      this.#checked.additions === this.#additions &&
      (world.quotas.size === 0 || this.#checked.charges === otherCharges());
    if (first === undefined || isChecked) return [];
    const { consumption } = this.#options.totals();
    const facts = agentCache.record(first.agent)?.facts;
    return facts === undefined ? [] : decideOverdrawn(offers, facts, consumption);
  }

  #verdict(task: TaskView, effect: AdmissionEffect): Result<Pod, LaunchFailure> {
    const { pod } = task;
    const node = this.#options.world.nodes.get({ name: task.agent });
    const fault = node && decideNodeFault(effect, node);
    if (fault !== undefined) return refuse(fault);
    if (isEmpty(effect.added)) return ok(pod);
    const found = this.#findRoom(task, effect.added);
    if (!found.ok) return found;
    this.#additions += 1;
    this.#options.onAddition();
    if (isEmpty(found.value)) return ok(pod);
    const reserved = JSON.stringify(formatResources(add(task.reserved, found.value)));
    const annotations = { ...pod.metadata.annotations, [ANNOTATION.reserved]: reserved };
    return ok({ ...pod, metadata: { ...pod.metadata, annotations } });
  }

  #findRoom(task: TaskView, added: Resources): Result<Resources, LaunchFailure> {
    const { agentCache, tiers } = this.#options;
    const { consumption } = this.#options.totals();
    const { agent, allocations = [] } = agentCache.record(task.agent)?.facts ?? {};
    if (agent === undefined)
      return refuse({ reason: 'AgentLost', message: `agent ${task.agent} was removed` });
    const overTier = tiers.meter(task.role)?.excess({ ...task, resources: added, revocable: {} });
    if (overTier) {
      const message = `${additionText(added)}, and ${tierExcessSentence(overTier)}`;
      return refuse({ reason: 'QuotaExceeded', message });
    }
    const excessOf = (more: Resources) =>
      wouldExceed(consumption, task.role, more, poolOf(agent).name);
    return decideAddition({ task, added, agent, allocations, excessOf });
  }
}

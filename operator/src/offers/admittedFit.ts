import { ANNOTATION } from '../../../common/model/labels.ts';
import { lazy } from '../../../common/model/memo.ts';
import { add, isEmpty, type Resources, sumOf } from '../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../common/model/result.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import { displacesOffers, type Hold } from '../capacity/hold.ts';
import { findOverrun, limitsOn } from '../capacity/limits.ts';
import { poolOfAgentOrDefault } from '../capacity/poolBook.ts';
import { promisedIn } from '../capacity/quotaLedger.ts';
import type { AdmissionEffect } from '../tasks/admissionEffects.ts';
import type { LaunchFailure } from '../tasks/launchFailure.ts';
import { splitRevocable, type TaskView, taskViewOf } from '../tasks/taskView.ts';
import type { CycleParts } from './cycleParts.ts';
import { additionText, decideAddition, decideNodeFault, unfit } from './decideAdmittedFit.ts';
import { decideOverdrawn, type Rescind } from './decideRescinds.ts';
import { beyondHold } from './rescindRules.ts';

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
  readonly #parts: CycleParts;

  constructor(parts: CycleParts) {
    this.#parts = parts;
  }

  /**
   * Returns the Pod to create, or why the task may not start.
   * Input: `whyUnfit` is set if the task's template excludes the agent.
   * Assumes: the ledger counts the Pod as it was written.
   */
  judge(pod: Pod, effect: AdmissionEffect, whyUnfit?: string): Result<Pod, LaunchFailure> {
    const { agentCache, updater, options } = this.#parts;
    const task = taskViewOf(pod);
    const verdict = whyUnfit === undefined ? this.#verdict(task, effect) : refuse(unfit(whyUnfit));
    if (verdict.ok || verdict.refusal.reason !== 'AgentUnfit') return verdict;
    const { framework, role, agent } = task;
    const { total: refused = {}, revocable = {} } =
      agentCache.records.get(agent)?.facts.agent ?? {};
    const untilMs = options.clock.nowMs() + UNFIT_FILTER_MS;
    updater.refuse({ framework, role, agent, refused, refusedRevocable: revocable, untilMs });
    return verdict;
  }

  /**
   * Returns the offers of one accept call that no longer fit their agent or their role's limits.
   * An addition, a promise, a hold or any Pod may have come since a cycle has last checked them.
   */
  overdrawn(offers: readonly OutstandingOffer[]): readonly Rescind[] {
    const [first] = offers;
    if (first === undefined) return [];
    if (this.#overrunOf(first, sumOf(offers.map(beyondHold))))
      return offers.map((offer) => ({ offer, reason: 'LimitExceeded' }));
    const displaces = (hold: Hold): boolean => hold.agent === first.agent && displacesOffers(hold);
    const { agentCache, options } = this.#parts;
    if (options.holds().some(displaces)) agentCache.update();
    const facts = agentCache.recordWithLaunches(first.agent)?.facts;
    return facts === undefined ? [] : decideOverdrawn(offers, facts);
  }

  /** Says which limit of its tier a task would pass. It may use what is held for its framework. */
  whyOverTier(task: TaskView): string | undefined {
    const { limits, promises } = this.#parts;
    if (limitsOn(limits.roles, task).every(({ tier }) => tier === undefined)) return undefined;
    return limits.whyOverTier(
      task,
      promises.ledgerFor(task.role).filter(({ framework }) => framework !== task.framework),
    );
  }

  #overrunOf({ role, agent }: Pick<TaskView, 'role' | 'agent'>, resources: Resources) {
    const { options, limits, promises } = this.#parts;
    const ledger = lazy(() => promises.ledgerFor(role));
    const pool = poolOfAgentOrDefault(options.world.nodes, agent);
    return findOverrun(limits, { role, pool, resources }, (limit) => promisedIn(ledger(), limit));
  }

  #verdict(task: TaskView, effect: AdmissionEffect): Result<Pod, LaunchFailure> {
    const { pod } = task;
    const node = this.#parts.options.world.nodes.get({ name: task.agent });
    const fault = node && decideNodeFault(effect, node);
    if (fault !== undefined) return refuse(fault);
    if (isEmpty(effect.added)) return ok(pod);
    const found = this.#findRoom(task, effect.added);
    if (!found.ok) return found;
    this.#parts.trigger();
    if (isEmpty(found.value)) return ok(pod);
    const reserved = JSON.stringify(formatResources(add(task.reserved, found.value)));
    const annotations = { ...pod.metadata.annotations, [ANNOTATION.reserved]: reserved };
    return ok({ ...pod, metadata: { ...pod.metadata, annotations } });
  }

  #findRoom(task: TaskView, added: Resources): Result<Resources, LaunchFailure> {
    const { agentCache } = this.#parts;
    agentCache.update();
    const { agent, allocations = [] } = agentCache.records.get(task.agent)?.facts ?? {};
    if (agent === undefined)
      return refuse({ reason: 'AgentLost', message: `agent ${task.agent} was removed` });
    const overTier = this.whyOverTier({ ...task, ...splitRevocable(added) });
    if (overTier) {
      const message = `${additionText(added)}, and ${overTier}`;
      return refuse({ reason: 'QuotaExceeded', message });
    }
    const overrunOf = (more: Resources) => this.#overrunOf(task, more);
    return decideAddition({ task, added, agent, allocations, overrunOf });
  }
}

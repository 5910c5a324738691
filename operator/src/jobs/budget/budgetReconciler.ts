import { type BackOff, backOffMs } from '../../../../common/model/backOff.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS } from '../../../../common/schema/kubeKinds.ts';
import type { DisruptionBudget } from '../../../../common/schema/kubeObjects.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { budgetNameOf, isUserBudget, USER_BUDGETS } from '../../tasks/rules/jobBudget.ts';
import type { JobContext } from '../shared/jobContext.ts';
import { type BudgetInput, type BudgetWrite, decideBudget } from './decideBudget.ts';
import { changedByAdmission, writeFailed } from './slaCondition.ts';

export interface BudgetOutcome {
  /** Undefined if the job has no minimum. */
  readonly condition?: ConditionValue | undefined;
  /** When to try again. Set only if a write is still due. */
  readonly retryAtMs?: number;
}

interface FailedWrite {
  readonly attempt: object;
  readonly failures: number;
  readonly outcome: BudgetOutcome;
}

const RETRY_MS = 15_000;
/** A drain ignores the minimum while the budget is missing, so a brief outage costs only a brief pause. */
const AFTER_OUTAGE: BackOff = { firstMs: 100, longestMs: RETRY_MS };

type Context = Pick<JobContext, 'world' | 'kube' | 'clock'>;

/** Creates, updates and deletes the PodDisruptionBudgets of jobs. */
export class BudgetReconciler {
  readonly #context: Context;
  /** The write that waits for its retry, by job key. */
  readonly #failed = new Map<string, FailedWrite>();

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Guarantees: an API server error is reported in the condition and not thrown, so the job runs
   * without its budget. No request is sent while the budget is up to date.
   */
  async reconcile(
    key: string,
    given: Omit<BudgetInput, 'named' | 'others'>,
  ): Promise<BudgetOutcome> {
    const { world, clock } = this.#context;
    const { name, namespace = '', uid } = given.job.metadata;
    const input = {
      ...given,
      named: world.budgets.get({ namespace, name: budgetNameOf(name) }),
      others: world.budgets.byIndex(USER_BUDGETS, namespace),
    };
    const { write, condition } = decideBudget(input);
    if (write === undefined) {
      this.#failed.delete(key);
      return { condition };
    }
    const attempt = { uid, kind: write.kind, spec: write.budget.spec };
    const failed = this.#failed.get(key);
    const waitMs = (failed?.outcome.retryAtMs ?? 0) - clock.nowMs();
    if (failed !== undefined && waitMs > 0 && equalJson(failed.attempt, attempt))
      return failed.outcome;
    this.#failed.delete(key);
    const failures = (failed?.failures ?? 0) + 1;
    let pauseMs = RETRY_MS;
    const obstacle = await this.#apply(input, write).catch((error: unknown) => {
      if (isKubeError(error, 'unavailable', 'unknownOutcome', 'tooManyRequests', 'conflict'))
        pauseMs = Math.max(backOffMs(AFTER_OUTAGE, failures), error.retryAfterMs ?? 0);
      if (!isKubeError(error)) throw error;
      return writeFailed(write.budget.metadata.name, write.kind, error);
    });
    if (obstacle === undefined) return { condition };
    const outcome = { condition: obstacle, retryAtMs: clock.nowMs() + pauseMs };
    this.#failed.set(key, { attempt, failures, outcome });
    return outcome;
  }

  /** Called when the job was deleted; its budget is deleted with it. */
  forget(key: string): void {
    this.#failed.delete(key);
  }

  /** Returns the condition to report if the write did not have its effect. */
  async #apply(input: BudgetInput, write: BudgetWrite): Promise<ConditionValue | undefined> {
    if (write.kind === 'create') {
      const others = await this.#listOthers(write.budget);
      const named = others.find(({ metadata }) => metadata.name === write.budget.metadata.name);
      const current = decideBudget({ ...input, named, others });
      if (current.write === undefined) return current.condition;
    }
    const stored = await this.#write(write);
    if (stored === undefined) return undefined;
    const isChanged = decideBudget({ ...input, named: stored }).write !== undefined;
    return isChanged ? changedByAdmission(stored.metadata.name) : undefined;
  }

  /**
   * Asks the API server for the budgets of users. The cache lacks them for some minutes after the
   * operator was given the permission. The selector keeps the budgets of all jobs out of the reply.
   */
  async #listOthers({ metadata }: DisruptionBudget): Promise<readonly DisruptionBudget[]> {
    const { items } = await this.#context.kube.list<DisruptionBudget>(DISRUPTION_BUDGETS, {
      namespace: metadata.namespace ?? '',
      labelSelector: `!${LABEL.job}`,
    });
    return items.filter(isUserBudget);
  }

  /**
   * Returns the stored budget. Returns undefined after a deletion, and if the cache was out of
   * date: the event that updates the cache starts another reconcile.
   */
  async #write({ kind, budget }: BudgetWrite): Promise<DisruptionBudget | undefined> {
    const { kube } = this.#context;
    const { uid = '', labels, annotations, ownerReferences } = budget.metadata;
    try {
      switch (kind) {
        case 'create':
          return await kube.create(DISRUPTION_BUDGETS, budget);
        case 'update':
          // A patch, because every change of a Pod changes the budget's status and version.
          return await kube.patch<DisruptionBudget>(DISRUPTION_BUDGETS, keyOf(budget), 'json', [
            { op: 'test', path: '/metadata/uid', value: uid },
            { op: 'add', path: '/metadata/labels', value: labels },
            { op: 'add', path: '/metadata/annotations', value: annotations },
            { op: 'add', path: '/metadata/ownerReferences', value: ownerReferences },
            { op: 'add', path: '/spec', value: budget.spec },
          ]);
        case 'delete':
          await kube.delete(DISRUPTION_BUDGETS, keyOf(budget), { uid });
          return undefined;
      }
    } catch (error) {
      if (kind !== 'create' && isKubeError(error, 'notFound')) return undefined;
      if (kind === 'create' && isKubeError(error, 'alreadyExists')) return undefined;
      throw error;
    }
  }
}

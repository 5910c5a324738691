import { equalJson, shortHash } from '../../../../common/model/hash.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import { jobKeyOf } from '../../../../common/model/job.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import { reportedRoleOf } from '../../../../common/model/reportedRole.ts';
import type { DisruptionBudget } from '../../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { groupLabels } from '../../tasks/buildTaskPod.ts';
import { hasLeft } from '../../tasks/discovery.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import {
  budgetNameOf,
  budgetSelectorOf,
  drainMinimumOf,
  isUserBudget,
} from '../../tasks/rules/jobBudget.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';
import { jobOwner } from '../shared/jobOwner.ts';
import { budgetKept, leftToUser, nameTaken } from './slaCondition.ts';

export interface BudgetInput {
  readonly job: ServiceJobObject;
  readonly live: readonly TaskView[];
  /** The template whose labels count while the job has no task. */
  readonly template: RevisionSpec;
  /** The budget that has the name of the job's budget, whoever created it. */
  readonly named: DisruptionBudget | undefined;
  /** The budgets of users in the job's namespace. */
  readonly others: readonly DisruptionBudget[];
}

export interface BudgetWrite {
  readonly kind: 'create' | 'update' | 'delete';
  readonly budget: DisruptionBudget;
}

export interface BudgetPlan {
  readonly write?: BudgetWrite | undefined;
  /** The job's condition once the write has succeeded; undefined if the job has no minimum. */
  readonly condition?: ConditionValue | undefined;
}

/**
 * Decides on the PodDisruptionBudget of a job. The first rule that applies wins.
 * Guarantees: never writes a user's budget. The job has no budget of its own while a user's budget
 * selects any of its Pods, because Kubernetes evicts no Pod that two budgets select.
 */
export function decideBudget(input: BudgetInput): BudgetPlan {
  const { job, named } = input;
  // The garbage collector deletes the budget; `deleteBudget` does if the deletion orphans.
  if (job.metadata.deletionTimestamp !== undefined) return {};
  const own = named === undefined || isUserBudget(named) ? undefined : named;
  const removal: BudgetWrite | undefined =
    own === undefined || own.metadata.deletionTimestamp !== undefined
      ? undefined
      : { kind: 'delete', budget: own };
  const minimum = drainMinimumOf(job);
  if (minimum === 0) return { write: removal };
  const overlap = findOverlap(input);
  if (overlap !== undefined) return { write: removal, condition: overlap };
  if (named !== own) return { condition: nameTaken(budgetNameOf(job.metadata.name)) };
  const budget = budgetOf(input, minimum);
  const condition = budgetKept(budget.metadata.name, minimum);
  if (own === undefined) return { write: { kind: 'create', budget }, condition };
  return equalJson(managedPartOf(own), managedPartOf(budget))
    ? { condition }
    : { write: { kind: 'update', budget }, condition };
}

/** Returns the condition about the budgets of users that select Pods of the job, if any do. */
function findOverlap(input: BudgetInput): ConditionValue | undefined {
  if (input.others.length === 0) return undefined;
  const staying = input.live.filter(({ deleting }) => !deleting);
  const pods =
    staying.length === 0 ? [nextLabelsOf(input)] : staying.map(({ pod }) => pod.metadata.labels);
  const overlapping = input.others.filter(({ spec }) =>
    pods.some((labels = {}) => selects(spec?.selector, labels)),
  );
  if (overlapping.length === 0) return undefined;
  const isCovered = pods.every((labels = {}) =>
    overlapping.some(({ spec }) => selects(spec?.selector, labels)),
  );
  return leftToUser(overlapping.map(({ metadata }) => metadata.name).toSorted(), isCovered);
}

function nextLabelsOf({ job, template }: BudgetInput) {
  const { metadata } = job;
  const jobKey = jobKeyOf('ServiceJob', metadata.namespace ?? '', metadata.name);
  const { tier = 'preemptible' } = template;
  return {
    ...podTemplateOf(template).metadata?.labels,
    ...groupLabels({
      role: rolePath(reportedRoleOf(job)),
      jobKey,
      jobUid: metadata.uid ?? '',
      tier,
    }),
  };
}

/** The job's budget. It keeps the labels and annotations that others have added. */
function budgetOf({ job, live, named }: BudgetInput, minAvailable: number): DisruptionBudget {
  const { name, namespace = '', uid = '' } = job.metadata;
  const left = live.filter(({ pod }) => hasLeft(pod)).map(({ key }) => key);
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: {
      ...named?.metadata,
      name: budgetNameOf(name),
      namespace,
      labels: { ...named?.metadata.labels, [LABEL.job]: name },
      annotations: {
        ...named?.metadata.annotations,
        ...(left.length === 0 ? {} : { [ANNOTATION.leftPods]: shortHash(left.toSorted().join()) }),
      },
      ownerReferences: [jobOwner('ServiceJob', job.metadata)],
    },
    // An unready Pod serves no client, so it must not block a drain.
    spec: {
      selector: budgetSelectorOf(uid),
      minAvailable,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
    },
  };
}

const managedPartOf = ({ metadata, spec }: DisruptionBudget): object => ({
  job: metadata.labels?.[LABEL.job],
  owners: metadata.ownerReferences?.map(({ uid }) => uid),
  leftPods: metadata.annotations?.[ANNOTATION.leftPods],
  spec,
});

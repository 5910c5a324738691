import { shortList } from '../../../common/explain/phrases.ts';
import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import { NAMESPACE_ROLE } from '../../../common/model/guest.ts';
import { type RolePath, rolePath } from '../../../common/model/ids.ts';
import type { JobFault, TaskGroup } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { amountOf } from '../../../common/model/resources.ts';
import { pathsByAge } from '../../../common/schema/givenRoles.ts';
import { strictNumbersField } from '../../../common/schema/instanceClaims.ts';
import type { JobObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources, parseResources } from '../../../common/schema/quantity.ts';
import { decideAccess, type Tenancy } from '../../../common/schema/roleAccess.ts';
import { namespaceFault, tierFault } from '../capacity/rolePermissions.ts';
import { DEFAULT_ROLE, type RoleTable } from '../capacity/roleTable.ts';
import { hasSubstituteLimits } from '../runtime/rules/substituteLimits.ts';
import { runnerResources } from '../tasks/runnerPod.ts';
import { decideGangFault, type GangPolicy } from './decideGangFault.ts';
import { limitBelow } from './rules/limitExcess.ts';
import { templateFault } from './templateFault.ts';

/** What roles allow their jobs. */
export interface JobPolicy extends RoleTable, GangPolicy {
  readonly tenancy: Tenancy;
  /** The closed role in which an allowance covers the tasks that are judged. */
  readonly keptRole?: RolePath | undefined;
}

type JobCheck = (job: JobObject, group: TaskGroup, policy: JobPolicy) => JobFault | undefined;

/** The reasons why a job starts nothing, in the order in which they are reported. */
const JOB_CHECKS: readonly JobCheck[] = [
  restoredWithoutResult,
  roleNotFound,
  namespaceNotAllowed,
  tierNotAllowed,
  perAgentConflict,
  (job) => templateFault(job.spec),
  instanceExceedsLimit,
  decideGangFault,
];

/** Returns the first reason why the job cannot run as written. */
export function decideJobFault(
  job: JobObject,
  group: TaskGroup,
  policy: JobPolicy,
): JobFault | undefined {
  for (const check of JOB_CHECKS) {
    const fault = check(job, group, policy);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

/** Source: Velero `pkg/restore/restore.go`, `addRestoreLabels`. */
const RESTORE_LABEL = 'velero.io/restore-name';

/**
 * Velero creates an object without its status, and adds that later only on request. A restored
 * AdhocJob may therefore have run already, and a migration must not run twice.
 */
function restoredWithoutResult(
  { metadata, status = {} }: JobObject,
  { jobKey }: TaskGroup,
): JobFault | undefined {
  const { name, namespace, labels } = metadata;
  if (labels?.[RESTORE_LABEL] === undefined || parseJobKey(jobKey).kind !== 'AdhocJob')
    return undefined;
  if (['placedAt', 'startedAt', 'result', 'retry'].some((field) => field in status))
    return undefined;
  return {
    reason: 'RestoredFromBackup',
    message: `Velero restored this job, and its status does not show whether it has run; delete it, or start it with \`kubectl label aj ${name} -n ${namespace} ${RESTORE_LABEL}-\``,
  };
}

function roleNotFound(job: JobObject, group: TaskGroup, table: JobPolicy): JobFault | undefined {
  const { role } = group;
  if (table.roleOf.has(role) || role === DEFAULT_ROLE) return undefined;
  if (job.spec.role === DEFAULT_ROLE)
    return {
      reason: 'RoleNotFound',
      message: `role \`${role}\` in ${NAMESPACE_ROLE} of the namespace does not exist; correct the name, or create the Role`,
    };
  const isUsable = (other: TaskGroup): boolean =>
    (namespaceNotAllowed(job, other, table) ?? tierNotAllowed(job, other, table)) === undefined;
  const known = shortList(
    pathsByAge(table.permissions).filter((path) => isUsable({ ...group, role: path })),
  );
  // The role of a stored job is immutable, unlike the role in the template of a CronJob.
  const isStored = job.metadata.creationTimestamp !== undefined;
  const change = isStored ? 'delete the job and create it again with' : 'use';
  return {
    reason: 'RoleNotFound',
    message: `spec.role \`${role}\` does not exist; create a Role object with spec.path \`${role}\`${known === '' ? '' : `, or ${change} one of: ${known}`}`,
  };
}

function namespaceNotAllowed(
  job: JobObject,
  { role }: TaskGroup,
  { tenancy, keptRole }: JobPolicy,
) {
  const { namespace = '' } = job.metadata;
  const isKept = role === keptRole && decideAccess(tenancy, namespace, role) === 'closed';
  return isKept ? undefined : namespaceFault(tenancy, namespace, role);
}

function tierNotAllowed(_job: JobObject, { role, tier }: TaskGroup, { roleOf }: RoleTable) {
  return tierFault(roleOf.get(role), tier, 'spec.tier');
}

/** The numbers of a job with `perAgent` come and go with the agents, so they cannot be strict. */
export function perAgentConflict({ spec }: Pick<JobObject, 'spec'>): JobFault | undefined {
  if (!('perAgent' in spec) || spec.perAgent !== true) return undefined;
  const field = strictNumbersField(spec);
  if (field === undefined) return undefined;
  return {
    reason: 'PerAgentConflict',
    message: `spec.perAgent cannot be combined with ${field}, which needs instance numbers without gaps; remove one of them`,
  };
}

/** Returns the fault to report for an exceeded limit of a role, if its Quota cannot be read. */
export function unreadableQuota(path: string, { quotaOf }: RoleTable): JobFault | undefined {
  const quota = quotaOf.get(rolePath(path));
  if (quota === undefined || !hasSubstituteLimits(quota)) return undefined;
  const message = describeWait([
    { code: 'QuotaUnreadable', quota: quota.metadata.name, role: path },
  ]);
  return { reason: 'QuotaExceeded', message };
}

function instanceExceedsLimit(
  { spec }: JobObject,
  group: TaskGroup,
  policy: JobPolicy,
): JobFault | undefined {
  const excess = limitBelow('task', group, policy);
  if (excess === undefined) return undefined;
  const { path, name, needed, limit, where } = excess;
  const unreadable = unreadableQuota(path, policy);
  if (unreadable !== undefined) return unreadable;
  const text = (amount: number): string => formatResources({ [name]: amount })[name] ?? '';
  const field =
    spec.template === undefined
      ? `requests of ${name} in spec.podTemplate`
      : `spec.template.resources.${name}`;
  const written = amountOf(parseResources(spec.template?.resources), name);
  const runner = amountOf(runnerResources(spec.template), name);
  const admission = spec.template === undefined ? 0 : needed - written - runner;
  const added = Object.entries({ 'the runner of its processes': runner, admission })
    .map(([cause, amount]) => (amount > 0 ? ` (${cause} adds ${text(amount)})` : ''))
    .join('');
  return {
    reason: 'QuotaExceeded',
    message: `${field}: one instance needs ${text(needed)}${added}, the limit of role \`${path}\` is ${text(limit)}${where}; lower it or raise the Quota`,
  };
}

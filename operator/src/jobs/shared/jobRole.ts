/**
 * A job that names `*` starts its tasks in the role of its namespace. A running task stays in the
 * role in which it started, so a job can have tasks in several roles.
 */
import { desiredInstances, isPerAgent } from '../../../../common/model/desiredInstances.ts';
import { type RolePath, rolePath } from '../../../../common/model/ids.ts';
import { TIERS } from '../../../../common/model/job.ts';
import { add, fits } from '../../../../common/model/resources.ts';
import type { Allowance } from '../../../../common/schema/crd/allowance.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { gatherNamespaceRole, type RoleSources } from '../../capacity/namespaceRoles.ts';
import { DEFAULT_ROLE } from '../../capacity/roleTable.ts';
import { amountsOf } from './amountsOf.ts';

type Job = Pick<JobObject, 'metadata' | 'spec' | 'status'>;

/** Returns the role in which a job starts tasks with the template in its spec. */
export const gatherJobRole = (world: RoleSources, job: Job): RolePath =>
  job.spec.role !== DEFAULT_ROLE || isWithinAllowance(job)
    ? rolePath(job.spec.role)
    : gatherNamespaceRole(world, job.metadata.namespace ?? '');

const allowanceOf = ({ status }: Job): Allowance | undefined =>
  status && 'allowance' in status && status.allowance?.tasks ? status.allowance : undefined;

/**
 * Release 0.4.0 promised some ServiceJobs to replace their tasks in `*`. Their namespace's role may
 * lack the quota or the tier for that, so the promise holds while they ask for no more.
 */
function isWithinAllowance(job: Job): boolean {
  const allowance = allowanceOf(job);
  if (allowance?.tier === undefined) return false;
  const { resources, revocable } = amountsOf(job.spec, undefined);
  return (
    (isPerAgent(job) ? allowance.perAgent === true : desiredInstances(job) <= allowance.tasks) &&
    TIERS.indexOf(job.spec.tier ?? 'preemptible') >= TIERS.indexOf(allowance.tier) &&
    fits(add(resources, revocable), parseResources(allowance.resources))
  );
}

/** What the status of a job says about its role. It is empty if the spec says all. */
export interface RoleReport {
  readonly role?: RolePath;
  readonly remark?: string;
}

export function gatherRoleReport(world: RoleSources, job: Job): RoleReport {
  if (job.spec.role !== DEFAULT_ROLE) return {};
  const { namespace = '' } = job.metadata;
  const role = gatherNamespaceRole(world, namespace);
  if (role === DEFAULT_ROLE) return {};
  const meaning = `in namespace ${namespace}, role \`*\` stands for role \`${role}\``;
  if (isWithinAllowance(job))
    return { remark: `${meaning}, but the job stays in \`*\` while it is within status.allowance` };
  const excess = allowanceOf(job) ? ', since the job asks for more than status.allowance' : '';
  return { role, remark: meaning + excess };
}

/** Records the role in a status. An allowance ends when `*` stands for itself again. */
export function withRole<Status extends object>(status: Status, report: RoleReport): Status {
  const { role: _role, allowance, ...rest } = status as { role?: string; allowance?: Allowance };
  return {
    ...rest,
    ...(report.role && { role: report.role }),
    ...(report.remark && allowance && { allowance }),
  } as Status;
}

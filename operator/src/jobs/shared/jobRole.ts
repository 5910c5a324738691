/**
 * A job that names `*` starts its tasks in the role of its namespace, unless an allowance covers them
 * (`capacity/allowance.ts`). A running task stays in the role in which it started, so a job can have
 * tasks in several roles.
 */
import { type RolePath, rolePath } from '../../../../common/model/ids.ts';
import type { JobKind, TaskGroup } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Allowance } from '../../../../common/schema/crd/allowance.ts';
import { describeAllowance } from '../../capacity/allowance.ts';
import { gatherNamespaceRole } from '../../capacity/namespaceRoles.ts';
import { DEFAULT_ROLE } from '../../capacity/roleTable.ts';
import type { World } from '../../runtime/world.ts';
import { type AllowanceUse, gatherAllowance, type Job } from './gatherAllowance.ts';

/** Returns the role in which a job starts its next task with the template in its spec. */
export const gatherJobRole = (world: World, kind: JobKind, job: Job): RolePath =>
  gatherRoleReport(world, kind, job).role ?? rolePath(job.spec.role);

/** What the status of a job says about its role. It is empty if the spec says all. */
export interface RoleReport extends Partial<AllowanceUse> {
  readonly role?: RolePath;
  readonly remark?: string;
}

export function gatherRoleReport(world: World, kind: JobKind, job: Job): RoleReport {
  if (job.spec.role !== DEFAULT_ROLE) return {};
  const { namespace = '' } = job.metadata;
  const role = gatherNamespaceRole(world, namespace);
  if (role === DEFAULT_ROLE) return {};
  const meaning = `in namespace ${namespace}, role \`*\` stands for role \`${role}\``;
  const use = gatherAllowance(world, kind, job);
  if (use === undefined) return { role, remark: meaning };
  const remark =
    use.excess === 'runs'
      ? `${meaning}, and another run uses the allowance of the CronJob`
      : `${meaning}, except for the job's allowance of ${describeAllowance(use.allowance)}`;
  return { ...use, remark, ...(use.excess && { role }) };
}

/** Returns the group of the tasks in a full allowance. They go on even if the role refuses all others. */
export const withoutGrowth = (group: TaskGroup, { excess }: RoleReport): TaskGroup =>
  excess === 'instances' ? { ...group, role: DEFAULT_ROLE } : group;

/** Records the role in a status. */
export function withRole<Status extends object>(status: Status, { role }: RoleReport): Status {
  const { role: _role, ...rest } = status as { role?: string };
  return { ...rest, ...(role && { role }) } as Status;
}

/** Records the role and the allowance, which ends when `*` stands for itself again. */
export function withAllowance<Status extends object>(
  status: Status,
  report: RoleReport,
  nowMs: number,
): Status {
  const { allowance: stored, ...rest } = withRole(status, report) as { allowance?: Allowance };
  const allowance = report.allowance ? { since: isoTime(nowMs), ...report.allowance } : stored;
  return { ...rest, ...(report.remark && allowance && { allowance }) } as Status;
}

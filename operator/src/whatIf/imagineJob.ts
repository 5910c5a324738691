import { isPerAgent } from '../../../common/model/desiredInstances.ts';
import type { JobFault } from '../../../common/model/job.ts';
import { hasInstanceClaims } from '../../../common/schema/instanceClaims.ts';
import { decideGangBlocked } from '../jobs/gang/decideGangBlocked.ts';
import { countPerAgent } from '../jobs/perAgent/gatherPerAgent.ts';
import { tasksOf } from '../jobs/shared/gatherJob.ts';
import { groupOf } from '../jobs/shared/groupOf.ts';
import { gatherRoleReport, keptRoleOf } from '../jobs/shared/jobRole.ts';
import { withBudget } from '../placement/protectingBudget.ts';
import type { World } from '../runtime/world.ts';
import { hasClaims } from '../tasks/hasClaims.ts';
import { podTemplateOf } from '../tasks/podTemplateOf.ts';
import { type ClaimsVerdict, startsOf, withClaims } from '../workloads/claims/decideClaims.ts';
import { gatherClaims } from '../workloads/claims/gatherClaims.ts';
import { withoutClaimedVolumes } from '../workloads/claims/withoutClaimedVolumes.ts';
import { decideJobFault } from '../workloads/decideJobFault.ts';
import { besideMembers } from '../workloads/gangDomain.ts';
import { gatherJobPolicy } from '../workloads/gatherJobPolicy.ts';
import { claimNamesOf, linesOf, MAX_EVALUATED_INSTANCES, MAX_EVALUATED_MEMBERS } from './lines.ts';
import type { SupposedCluster } from './supposeCluster.ts';
import { refusalText, tryImagined } from './tryImagined.ts';
import type { ImaginedJob, Line, Subject } from './types.ts';

/** Returns the tasks that a job would ask for, by the same functions as for existing jobs. */
export async function imagineJob(
  cluster: SupposedCluster,
  imagined: ImaginedJob,
): Promise<{ readonly subject: Subject; readonly lines: readonly Line[] }> {
  const { world, clock } = cluster;
  const job = withStoredAllowance(world, imagined);
  const { kind, mayReadClaims } = imagined;
  const { name, namespace = '', uid } = job.metadata;
  const claims = mayReadClaims
    ? await gatherClaims(cluster, namespace, withoutClaimedVolumes(job.spec, job))
    : undefined;
  const trial = await tryImagined(cluster, { ...imagined, job });
  const anywhere = withClaims(withBudget(world, groupOf(kind, job, { world, trial })), claims);
  // The caller chooses the uid, but was authorized only for this namespace.
  const tasks = tasksOf(world, uid ?? '').filter(({ pod }) => pod.metadata.namespace === namespace);
  const members = { spec: job.spec, tasks, nowMs: clock.nowMs(), isImagined: true };
  const jobUid = tasks.length > 0 ? anywhere.jobUid : anywhere.jobKey;
  const group = { ...besideMembers(world, anywhere, members), jobUid };
  const running = tasks.filter((task) => !task.terminal).length;
  const desired = concurrentInstances(
    job.spec,
    isPerAgent(job) ? countPerAgent(world, group, tasks) : job.spec.instances,
  );
  const wanted = Math.max(0, desired - running);
  const together = running === 0 ? (group.gang?.minCount ?? 0) : 0;
  const asked = Math.min(
    Math.max(MAX_EVALUATED_INSTANCES, together),
    MAX_EVALUATED_MEMBERS,
    wanted,
  );
  // A refusal of new Pods, or claims in use, matter only if the job asks for more instances.
  const blocked =
    asked === 0
      ? undefined
      : (refusalText(trial, imagined) ?? claims?.busy ?? whyNotTogether(claims, together));
  const report = gatherRoleReport(world, kind, job);
  const grows = report.excess === 'instances' && wanted > 0;
  const policy = gatherJobPolicy(world, grows ? undefined : keptRoleOf(report));
  const why =
    faultText(decideJobFault(job, group, policy), imagined, group.role) ?? claims?.fault ?? blocked;
  const unjudged = omissionOf(imagined);
  const waitsForParents = tasks.length === 0 && (job.spec.after?.length ?? 0) > 0;
  const subject: Subject = {
    name,
    namespace,
    known: {
      running,
      wanted,
      asked,
      ...(unjudged && { unjudged }),
      ...(why && { why }),
      ...(waitsForParents && { notes: [AFTER_PARENTS] }),
    },
    tasks,
    claims: claimNamesOf(podTemplateOf(job.spec).spec),
    isDeferred: waitsForParents || imagined.isCronRun === true,
    shrinks: desired < running,
  };
  const pending = Array.from({ length: why === undefined ? asked : 0 }, (_, instance) => ({
    task: {
      group,
      instance,
      generation: 0,
      podName: `${name}-${instance}`,
      sinceMs: clock.nowMs(),
    },
    subject,
  }));
  return { subject, lines: linesOf(pending, together).map((line) => ({ ...line, claims })) };
}

const AFTER_PARENTS = 'it starts only once the jobs in spec.after allow it';

function omissionOf({ job, mayReadClaims }: ImaginedJob): string | undefined {
  if (!mayReadClaims && hasClaims(podTemplateOf(job.spec)))
    return `which nodes can mount the job's volume claims, because you may not get persistentvolumeclaims in namespace ${job.metadata.namespace}`;
  return hasInstanceClaims(job.spec)
    ? 'which nodes can mount the claims of spec.volumeClaimTemplates'
    : undefined;
}

/** The allowance of an existing job follows from the stored job, and not from the imagined one. */
function withStoredAllowance(
  { serviceJobs }: World,
  { kind, job }: ImaginedJob,
): ImaginedJob['job'] {
  const allowance = kind === 'ServiceJob' && serviceJobs.get(job.metadata)?.status?.allowance;
  return allowance ? { ...job, status: { allowance } } : job;
}

/** Explains why the claims keep a gang from starting `together` instances. */
function whyNotTogether(claims: ClaimsVerdict | undefined, together: number): string | undefined {
  const { starts = together } = startsOf(claims);
  return decideGangBlocked(together, { pending: together, retried: together, startable: starts });
}

/**
 * Returns the error message to show. The `NamespaceNotAllowed` message lists the role's namespaces,
 * so it is replaced if other namespaces must be hidden.
 */
function faultText(
  fault: JobFault | undefined,
  imagined: ImaginedJob,
  role: string,
): string | undefined {
  const { job, hidesOtherNamespaces } = imagined;
  return fault?.reason === 'NamespaceNotAllowed' && hidesOtherNamespaces === true
    ? `role \`${role}\` may not be used from namespace ${job.metadata.namespace}; ask the platform team to add it to spec.namespaces of the Role`
    : fault?.message;
}

/** How many instances should run at the same time. */
function concurrentInstances(spec: ImaginedJob['job']['spec'], instances = 1): number {
  const { parallelism = instances } = 'parallelism' in spec ? spec : {};
  return Math.min(instances, parallelism);
}

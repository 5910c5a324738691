import type { JobFault, JobKind, TaskGroup } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { type JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import type { ClaimsVerdict } from '../../workloads/claims/decideClaims.ts';
import { gatherClaims } from '../../workloads/claims/gatherClaims.ts';
import { withoutClaimedVolumes } from '../../workloads/claims/withoutClaimedVolumes.ts';
import { decideJobFault } from '../../workloads/decideJobFault.ts';
import { gatherGangPools, withGangPools } from '../../workloads/gangPools.ts';
import { gatherJobPolicy } from '../../workloads/gatherJobPolicy.ts';
import { type PodTrials, refusalBy, type Trial } from '../../workloads/podTrials.ts';
import { isUpdating, type Prepared, tasksOf, withTemplate } from './gatherJob.ts';
import { groupOf } from './groupOf.ts';
import { isStarting } from './isStarting.ts';
import { gatherRoleReport, keptRoleOf, withoutGrowth } from './jobRole.ts';
import { type Revision, templateHashOf } from './revision.ts';
import { tryTemplate } from './tryTemplate.ts';
import type { JobPart } from './types.ts';

type Template = Pick<Revision, 'hash' | 'spec'>;

interface CheckOptions {
  readonly kind: JobKind;
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly trials: PodTrials;
  readonly part?: JobPart | undefined;
}

/** Results of checking one template against the API server. */
interface Checks {
  readonly claims?: ClaimsVerdict;
  readonly trial?: Trial;
}

/**
 * Adds the claims and dry runs of a job's templates to `prepared`. While the template of an update
 * is invalid or refused, the former template becomes the target, so that the job still replaces
 * lost instances. `refusal` then holds the reason.
 */
export async function checkTemplates<Reads extends Prepared>(
  options: CheckOptions,
  job: JobObject,
  reads: Reads,
): Promise<Reads & Prepared> {
  const { refusal: unrecorded, ...rest } = reads;
  const prepared = rest as Reads;
  const target = prepared.templates?.target ?? { hash: templateHashOf(job), spec: job.spec };
  if (prepared.templates?.former === undefined)
    return { ...prepared, ...(await check(options, job, target)) };
  const { former, ...templates } = prepared.templates;
  const formerChecks = await check(options, job, former);
  const result = isRunByAll(options, job, target)
    ? await check(options, job, target)
    : (unrecorded ?? (await checkUpdate(options, job, target)));
  if ('reason' in result && result !== unrecorded && prepared.isUntriedGang)
    return { ...prepared, ...(await check(options, job, target)), templates };
  if ('reason' in result)
    return {
      ...prepared,
      ...formerChecks,
      templates: { ...templates, target: former },
      refusal: result,
    };
  const { claims: formerClaims, trial: formerTrial } = formerChecks;
  // A former template that is refused cannot replace lost instances.
  if (refusalBy(formerTrial) !== undefined) return { ...prepared, ...result, templates };
  return {
    ...prepared,
    ...result,
    ...(formerTrial === undefined ? {} : { formerTrial }),
    ...(formerClaims === undefined ? {} : { formerClaims }),
  };
}

/**
 * True once the update has replaced all tasks. From then on, a refusal must not restore the former
 * template.
 */
function isRunByAll(
  { world, part }: CheckOptions,
  { metadata }: JobObject,
  { hash }: Template,
): boolean {
  const live = tasksOf(world, metadata.uid ?? '', part).filter((task) => !task.terminal);
  return live.length > 0 && live.every((task) => task.templateHash === hash);
}

async function check(options: CheckOptions, job: JobObject, template: Template): Promise<Checks> {
  const starts = isStarting(options, job, template.hash);
  const trial = await tryTemplate(options, job, template);
  const spec = withAdmittedDevices(withoutClaimedVolumes(template.spec, job), trial);
  const claims = await gatherClaims(options, job.metadata.namespace ?? '', spec, starts);
  return { ...(claims === undefined ? {} : { claims }), ...(trial === undefined ? {} : { trial }) };
}

/**
 * Removes the template's resource claims (for devices) if the cluster drops that field, as
 * Kubernetes does before 1.34.
 */
function withAdmittedDevices(spec: Template['spec'], trial: Trial | undefined): Template['spec'] {
  if (spec.podTemplate === undefined || trial?.kind !== 'admitted') return spec;
  if (trial.pod.spec.resourceClaims !== undefined) return spec;
  const podSpec = { ...spec.podTemplate.spec, resourceClaims: undefined };
  return { ...spec, podTemplate: { ...spec.podTemplate, spec: podSpec } };
}

/**
 * Checks the template of an update. Returns the results, or the reason why none of its Pods can be
 * created.
 */
async function checkUpdate(
  options: CheckOptions,
  job: JobObject,
  template: Template,
): Promise<Checks | JobFault> {
  const { kind, world } = options;
  const updated = withTemplate(job, template.spec);
  const checks = await check(options, job, template);
  const group = groupOf(kind, updated, { world, hash: template.hash, trial: checks.trial });
  const report = gatherRoleReport(world, kind, updated);
  const core = inOnePool(world, job, withoutGrowth(group, report));
  const policy = gatherJobPolicy(world, keptRoleOf(report));
  const fault = decideJobFault(updated, core, { ...policy, replaced: tasksOf(world, core.jobUid) });
  if (fault !== undefined) return fault;
  const { trial } = checks;
  return (trial?.kind === 'admitted' ? undefined : trial?.fault) ?? checks;
}

/** The new template of a gang must fit in one pool, unless the gang already runs in several. */
function inOnePool(world: World, job: JobObject, group: TaskGroup): TaskGroup {
  if (group.gang === undefined) return group;
  const members = { ...group, tasks: tasksOf(world, group.jobUid), isUpdating: isUpdating(job) };
  const isSplit = gatherGangPools(world, members, { remembers: false }).length > 1;
  return isSplit ? group : withGangPools(world, group);
}

import { roundOf, roundText } from '../../../../common/model/dependencies/round.ts';
import { STOPPED } from '../../../../common/model/dependencies/stop.ts';
import { desiredInstances } from '../../../../common/model/desiredInstances.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { startedNote } from '../../../../common/schema/cronRun.ts';
import {
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { owesNotifications } from '../../notifications/owesNotifications.ts';
import { type Controller, ownKey, type Source, watch } from '../../runtime/controller.ts';
import { missingRight } from '../../runtime/missingRight.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { REFUSALS } from '../../runtime/refusalCodes.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { stallsAtMs, withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import { runnerResources } from '../../tasks/runnerPod.ts';
import { decideJobFault } from '../../workloads/decideJobFault.ts';
import { withGangPools } from '../../workloads/gangPools.ts';
import { gatherJobPolicy } from '../../workloads/gatherJobPolicy.ts';
import type { PodTrials } from '../../workloads/podTrials.ts';
import { watchRelatedCronJobs } from '../dependencies/dependencyWatches.ts';
import { gatherNeighbours } from '../dependencies/gatherNeighbours.ts';
import { planFollower } from '../dependencies/planFollower.ts';
import { decideGate } from '../dependencies/rules/gate.ts';
import { isStillNeeded } from '../dependencies/rules/retention.ts';
import { watchGangRoom } from '../gang/watchGangRoom.ts';
import { amountsOf } from '../shared/amountsOf.ts';
import { mayDropFields, withDropped } from '../shared/decideDropped.ts';
import { groupOf } from '../shared/groupOf.ts';
import { awaitsNamespace, gatherRoleReport, keptRoleOf, withAllowance } from '../shared/jobRole.ts';
import { watchJobKeys, watchRoles } from '../shared/jobWatches.ts';
import { recordDropped } from '../shared/recordDropped.ts';
import { templateHashOf } from '../shared/revision.ts';
import { trialOf } from '../shared/tryTemplate.ts';
import type { SizingBook } from '../sizing/sizingBook.ts';
import { withSizing } from '../sizing/sizingStatus.ts';
import {
  type CronFacts,
  decideCronStatus,
  NEVER_STARTED,
  statusOfFault,
} from './decideCronStatus.ts';
import { decideManualStarts } from './decideManualStarts.ts';
import { decideScheduleMemory } from './decideScheduleMemory.ts';
import { gatherCronRuns, type RunView } from './gatherCronRuns.ts';
import { type NextRun, scheduleOf } from './nextRun.ts';
import {
  type CollisionPolicy,
  type CronDecision,
  type CronInput,
  decideCronRuns,
} from './rules/cron.ts';
import { parameterFault } from './rules/parameterFault.ts';
import { createRun, runObject, stopRun, trimHistory } from './runWrites.ts';

export interface CronJobOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly trials: PodTrials;
  readonly sizing: Pick<SizingBook, 'reported' | 'forget'>;
  /** Keys (`kind/namespace/name`) of jobs whose in-memory state has changed. */
  readonly jobChanges: Source<string>;
}

type Spec = CronJobObject['spec'];

const COLLISIONS = {
  CancelNew: 'CANCEL_NEW',
  KillExisting: 'KILL_EXISTING',
  Allow: 'ALLOW',
} as const satisfies Record<NonNullable<Spec['collisionPolicy']>, CollisionPolicy>;

/** Interval for checking whether a stopped run is gone, so that the next run can start. */
const WAITING_CHECK_MS = 1_000;
/**
 * Maximum requeue delay, because the clock may jump and daylight saving time shifts scheduled
 * times.
 */
const MAX_SLEEP_MS = 10 * 60_000;
const REST = { fewRuns: 20, perRunMs: 2, longestMs: 2_000 } as const;

/** Starts the runs of CronJobs. Keys are `namespace/name`. */
export function createCronJobController(options: CronJobOptions): Controller {
  const { world, kube, clock } = options;
  return {
    name: 'cronJob',
    watches: [
      watch(world.cronJobs, ownKey),
      watch(world.adhocJobs, ({ object }) => cronJobOfRun(object)),
      ...watchRelatedCronJobs(world),
      ...watchRoles(world, world.cronJobs, ({ spec }) => spec.jobTemplate.spec.role),
      ...watchGangRoom(
        world,
        world.cronJobs,
        ({ spec }) => spec.jobTemplate.spec.gang !== undefined,
      ),
      watchJobKeys(options.jobChanges, 'CronJob'),
    ],
    async reconcile(key) {
      const { namespace, name } = parseKey(key);
      const cron = world.cronJobs.get({ namespace, name });
      if (world.cronJobs.isUnreadable({ namespace, name })) return { kind: 'awaitChange' };
      if (cron === undefined) options.sizing.forget('CronJob', key);
      if (cron === undefined || cron.metadata.deletionTimestamp !== undefined)
        return { kind: 'awaitChange' };
      if (awaitsNamespace(world, cron)) return { kind: 'awaitChange' };
      const nowMs = clock.nowMs();
      const memory = decideScheduleMemory(cron, nowMs);
      const schedule = scheduleOf(cron.spec);
      const roleReport = gatherRoleReport(world, 'AdhocJob', runObject(cron, nowMs));
      if (schedule.ok) {
        const runs = gatherCronRuns(world, cron, nowMs);
        const fault = templateFault(world, { cron, roleReport, nowMs });
        const follower = planFollower(cron, runs, gatherNeighbours(world, { namespace, nowMs }));
        const facts = { ...runs, cron, memory, roleReport, fault, follower, nowMs };
        return await runCron(options, facts, schedule.value).catch((error: unknown) =>
          reportRefusal(options, facts, error),
        );
      }
      const fault = { reason: 'InvalidSchedule', message: schedule.refusal } as const;
      const status = statusOfFault({ cron, memory, nowMs }, fault);
      await writeStatus<CronJobObject>(
        kube,
        CRON_JOBS,
        cron,
        withAllowance(status, roleReport, nowMs),
      );
      return { kind: 'awaitChange' };
    },
  };
}

function cronJobOfRun({ metadata: { namespace = '', labels } }: AdhocJobObject): readonly string[] {
  const name = labels?.[LABEL.cronJob];
  return name === undefined ? [] : [`${namespace}/${name}`];
}

/**
 * Records a refused write in the CronJob's status. The rest of the status is unchanged,
 * because the decision was not applied.
 */
async function reportRefusal(
  { kube }: CronJobOptions,
  { cron, roleReport = {}, nowMs }: CronFacts,
  error: unknown,
): Promise<never> {
  if (isKubeError(error, ...REFUSALS)) {
    const message = missingRight(error.message);
    const reason = error.code === 'forbidden' ? 'Forbidden' : 'Refused';
    const condition = { type: 'Ready', status: 'False', reason, message } as const;
    const { generation = 0 } = cron.metadata;
    await writeStatus<CronJobObject>(kube, CRON_JOBS, cron, {
      ...withAllowance(cron.status ?? {}, roleReport, nowMs),
      observedGeneration: generation,
      conditions: withMainCondition(cron.status?.conditions, condition, {
        kind: 'CronJob',
        generation,
        nowIso: isoTime(nowMs),
      }),
    });
  }
  throw error;
}

/** Returns the reason why no run of this template can start, such as an unknown role. */
function templateFault(
  world: World,
  { cron, roleReport = {}, nowMs }: Pick<CronFacts, 'cron' | 'roleReport' | 'nowMs'>,
): JobFault | undefined {
  const run = runObject(cron, nowMs);
  const { namespace = '' } = cron.metadata;
  const parents = (cron.spec.after ?? []).map(
    ({ job }) => world.cronJobs.get({ namespace, name: job })?.spec,
  );
  const group = withGangPools(world, groupOf('AdhocJob', run, { world }));
  const policy = gatherJobPolicy(world, keptRoleOf(roleReport));
  return decideJobFault(run, group, policy) ?? parameterFault(cron.spec, parents);
}

async function runCron(
  options: CronJobOptions,
  facts: CronFacts,
  nextAfter: NextRun,
): Promise<WorkResult> {
  const { kube, recorder } = options;
  const { cron, runs, follower, nowMs } = facts;
  const decision = decideCronRuns(cronInput(facts, nextAfter));
  const due = follower?.create ?? decision.start.map((target) => runObject(cron, target));
  const started = await startRuns(options, facts, due);
  const { kill } = follower ?? decision;
  for (const run of runs) if (kill.includes(run.id)) await stopForNextRun(options, facts, run);
  const status = decideCronStatus(facts, decision);
  const active = [...new Set([...(status.active ?? []), ...started])].toSorted();
  const next = { ...status, active: active.slice(0, 100), activeCount: active.length };
  const isIdle = started.length === 0 && runs.every(({ state }) => state === 'ended');
  const measured = options.sizing.reported('CronJob', cron, isIdle);
  const named = amountsOf(cron.spec.jobTemplate.spec, undefined).resources;
  const sized = withSizing(next, measured, {
    runnerBytes: runnerResources(cron.spec.jobTemplate.spec.template)['mem'],
    // Namespace defaults may add resource requests that the template does not specify.
    requested: { ...parseResources(measured?.requested), ...named },
    instances: desiredInstances({
      spec: cron.spec.jobTemplate.spec,
      status: runs[0]?.object.status,
    }),
    generation: cron.metadata.generation ?? 0,
    iso: isoTime(nowMs),
  });
  await writeCheckedStatus(options, facts, sized);
  recordSkippedRuns(recorder, facts, decision);
  for (const { id } of decideManualStarts(cron, runs))
    recorder.event(cron, 'Normal', 'RunStarted', startedNote(id, 'a manual request'));
  const jobs = gatherNeighbours(options.world, { namespace: cron.metadata.namespace, nowMs });
  const isNeeded = (run: AdhocJobObject): boolean =>
    isStillNeeded(run, jobs) || owesNotifications(options.world, run, nowMs);
  const expiresInMs = (await trimHistory(kube, facts, runs, isNeeded)) - nowMs;
  const untilMs = nextDecisionMs(facts, decision) - nowMs;
  const stallsInMs = (stallsAtMs('CronJob', status.conditions) ?? Infinity) - nowMs;
  return {
    kind: 'requeueAfter',
    delayMs: Math.max(Math.min(untilMs, stallsInMs, expiresInMs, MAX_SLEEP_MS), 1),
    ...restAfter(facts),
  };
}

/** Each change of a run causes a reconcile that reads all runs, so with many runs changes are batched. */
function restAfter({ runs, follower }: CronFacts): Pick<WorkResult, 'restMs'> {
  const read = runs.length + (follower?.openRounds ?? 0);
  return read > REST.fewRuns ? { restMs: Math.min(read * REST.perRunMs, REST.longestMs) } : {};
}

/**
 * Creates runs, and returns the names of those that are not skipped. Runs are created before they
 * are recorded. A run cannot start twice, because its name is derived from its round.
 */
async function startRuns(
  { world, kube, recorder }: CronJobOptions,
  { cron, nowMs }: CronFacts,
  due: readonly AdhocJobObject[],
): Promise<readonly string[]> {
  const started: string[] = [];
  for (const run of due) {
    const { name, namespace } = run.metadata;
    const { cause, causeCode } = decideGate(
      run,
      gatherNeighbours(world, { namespace, nowMs }),
    ).after;
    if (cause === undefined) started.push(name);
    if (!(await createRun(kube, run))) continue;
    if (cause === undefined)
      recorder.event(cron, 'Normal', 'RunStarted', startedNote(name, roundText(roundOf(run))));
    else
      recorder.event(
        cron,
        causeCode === 'Suspended' ? 'Normal' : 'Warning',
        'RunSkipped',
        `skipped ${name} because ${cause}`,
      );
  }
  return started;
}

function nextDecisionMs(
  { runs, vanished, follower, nowMs }: CronFacts,
  decision: CronDecision,
): number {
  const isStopping =
    (follower ?? decision).kill.length > 0 ||
    [...runs, ...vanished].some((run) => run.state === 'ending');
  const isQueued = follower?.isQueued ?? decision.waiting.length > 0;
  return isQueued && isStopping
    ? nowMs + WAITING_CHECK_MS
    : (follower?.wakeAtMs ?? decision.nextMs ?? Infinity);
}

/** Writes the status, with the fields that the cluster would drop from the Pods of a run. */
async function writeCheckedStatus(
  { kube, recorder, trials, world }: CronJobOptions,
  { cron, roleReport = {}, nowMs }: CronFacts,
  status: NonNullable<CronJobObject['status']>,
): Promise<void> {
  const { spec } = cron.spec.jobTemplate;
  const run = { ...runObject(cron, nowMs), metadata: cron.metadata };
  const trial = mayDropFields(spec, cron)
    ? await trialOf({ kind: 'AdhocJob', trials, world }, run, { hash: templateHashOf(run), spec })
    : undefined;
  const facts = { spec, generation: cron.metadata.generation ?? 0, nowMs };
  const checked = withDropped(status, facts, trial, 'spec.jobTemplate.spec.podTemplate');
  await writeStatus<CronJobObject>(
    kube,
    CRON_JOBS,
    cron,
    withAllowance(checked, roleReport, nowMs),
  );
  recordDropped(recorder, cron, checked);
}

function cronInput(
  { cron: { spec }, memory, runs, vanished, fault, nowMs }: CronFacts,
  nextAfter: NextRun,
): CronInput {
  const catchUp = spec.catchUp ?? 'Latest';
  return {
    nextAfter,
    lastScheduleMs: Math.max(memory.sinceMs, memory.lastMs ?? 0),
    waiting: memory.waiting,
    ...(memory.madeUpUntilMs === undefined ? {} : { madeUpUntilMs: memory.madeUpUntilMs }),
    nowMs,
    ...(spec.startingDeadlineSeconds === undefined
      ? {}
      : { startingDeadlineMs: spec.startingDeadlineSeconds * 1000 }),
    collision: COLLISIONS[spec.collisionPolicy ?? 'CancelNew'],
    catchUp:
      catchUp === 'All'
        ? { kind: 'all', most: spec.maxCatchUpRuns ?? 10 }
        : { kind: catchUp === 'Skip' ? 'skip' : 'latest' },
    runs: [...runs, ...vanished],
    suspended: spec.suspend === true,
    blocked: fault !== undefined,
  };
}

/** Stops a run so that the next one can start, and records an event. */
async function stopForNextRun(
  { kube, recorder }: CronJobOptions,
  { cron, nowMs }: CronFacts,
  run: RunView,
): Promise<void> {
  const state = run.object.status?.conditions?.find(
    (condition) => condition.type === 'Succeeded',
  )?.message;
  const end: Pick<ConditionValue, 'reason' | 'message'> = !run.hasStarted
    ? {
        reason: NEVER_STARTED,
        message: `it had not started when the next run was due${state === undefined ? '' : `: ${state}`}`,
      }
    : {
        reason: STOPPED,
        message:
          'it was still running when the next run was due (spec.collisionPolicy KillExisting)',
      };
  await stopRun(kube, run, { ...end, nowMs });
  recorder.event(cron, 'Warning', 'RunStopped', `stopped run ${run.id}: ${end.message}`);
}

function recordSkippedRuns(
  recorder: Recorder,
  { cron, fault }: CronFacts,
  decision: CronDecision,
): void {
  if (decision.cancelled > 0)
    recorder.event(
      cron,
      'Warning',
      'CronSkippedCollision',
      `${decision.cancelled} run(s) not started: an earlier run is still active (spec.collisionPolicy CancelNew)`,
    );
  if (decision.missed === 0) return;
  const why =
    cron.spec.suspend === true
      ? 'spec.suspend is true'
      : (fault?.message ??
        'spec.startingDeadlineSeconds and spec.catchUp decide which missed runs start late');
  const note = `${decision.missed} scheduled start(s) were missed and will not run late: ${why}`;
  recorder.event(cron, 'Warning', 'CronMissed', note);
}

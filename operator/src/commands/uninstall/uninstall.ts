import { keyOf } from '../../../../common/model/keys.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import { amountOf } from '../../../../common/model/resources.ts';
import { sleep } from '../../../../common/ports/clock.ts';
import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import { CONFIG_MAPS, LEASES, NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  FRAMEWORKS,
  GROUP,
  MAINTENANCE_WINDOWS,
  POD_SETS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import { resourcesFromKube } from '../../../../common/schema/quantity.ts';
import { SIZING_MAPS } from '../../jobs/sizing/guestRecords.ts';
import { USAGE_HISTORY_MAP } from '../../platform/usageHistory/levelRecords.ts';
import { CHECKED_MAP } from '../../runtime/leaderNote.ts';
import type { Lease } from '../../runtime/lease.ts';
import { findMezzos } from '../../runtime/otherMezzo.ts';
import { requestsLentCpu } from '../../tasks/borrowerShape.ts';
import { isMarkedAsTask } from '../../tasks/jobOfPod.ts';
import { REVOCABLE_CPU } from '../../tasks/taskView.ts';
import { ignoreMissing, inParallel, listAll, listIn, type Namespaces } from '../objects.ts';
import type { CommandTools } from '../tools.ts';
import { unboundPods } from '../ungate/ungatePods.ts';
import { stopGating, ungateGuests } from './guests.ts';
import { operatorRuns, stopOperator } from './operatorPods.ts';
import type { UninstallOptions, UninstallReport } from './types.ts';

/** CronJobs are deleted first, because they create AdhocJobs. */
const STOPPED_KINDS = [CRON_JOBS, SERVICE_JOBS, ADHOC_JOBS, FRAMEWORKS] as const;
const ALL_KINDS = [
  ...STOPPED_KINDS,
  ROLES,
  QUOTAS,
  RESERVATIONS,
  AGENTS,
  MAINTENANCE_WINDOWS,
] as const;

const POLL_MS = 500;
const TASK_SELECTOR = LABEL.framework;
const FINALIZER_PREFIX = `${GROUP}/`;
/**
 * Maximum number of passes over all objects. An object that changes between list and patch is
 * retried in the next pass.
 */
const MAX_ROUNDS = 10;

/**
 * Run by the chart's uninstall hook. Afterwards nothing in the cluster waits for the removed
 * operator. For `stop` the hook runs before the release's objects are deleted, and for `keep` it
 * runs after.
 *
 * If another Mezzo runs in the cluster, jobs, tasks and gated Pods belong to it, and only the lease
 * is deleted.
 *
 * 1. Removes the policies or the webhook that gate new Pods and move their CPU requests.
 * 2. `stop` only: deletes all jobs and frameworks, and waits for their tasks if an operator is
 *    running to stop them.
 * 3. Scales the operator to zero if it still exists, and waits for its Pods, so that finalizers are
 *    not added again.
 * 4. `stop` only: deletes the remaining task Pods.
 * 5. Removes Mezzo's finalizers from task Pods and Mezzo objects, and its scheduling gates from
 *    Pods.
 * 6. Removes Mezzo's extended resources from the nodes, unless a Pod waits for them, and deletes
 *    the operator's lease.
 * 7. Deletes the PodSets, and lets all gated guests through. No guest is stopped.
 * 8. Deletes the stored measurements of guests.
 *
 * Every step is idempotent, so an interrupted hook can simply run again.
 */
export async function uninstall(
  tools: CommandTools,
  options: UninstallOptions,
): Promise<UninstallReport> {
  const lease = { namespace: options.namespace, name: options.lease };
  const other = await findOther(tools, options);
  if (other !== undefined) {
    tools.log.info('another Mezzo installation is running; its tasks are not stopped', {
      lease: other.metadata,
    });
    if (other.metadata.namespace !== lease.namespace)
      await ignoreMissing(tools.api.delete(LEASES, lease));
    return {
      jobsDeleted: 0,
      tasksLeftAfterStop: 0,
      finalizersRemoved: 0,
      nodesCleaned: 0,
      gatesRemoved: 0,
    };
  }
  if (options.gate !== undefined) await stopGating(tools, options.gate.split(','));
  const stop = options.tasks === 'stop';
  const { namespaces } = options;
  const jobsDeleted = stop ? await deleteAll(tools, STOPPED_KINDS, namespaces) : 0;
  if (stop && (await operatorRuns(tools, options))) await waitForTasks(tools, options);
  await stopOperator(tools, options);
  const left = stop ? await deleteTasks(tools, namespaces) : 0;
  const finalizersRemoved = await removeFinalizers(tools);
  const nodesCleaned = await cleanNodes(tools);
  await ignoreMissing(tools.api.delete(LEASES, lease));
  await deleteAll(tools, [POD_SETS], undefined);
  const gatesRemoved = await ungateGuests(tools);
  await deleteMeasurements(tools, options.namespace);
  return { jobsDeleted, tasksLeftAfterStop: left, finalizersRemoved, nodesCleaned, gatesRemoved };
}

async function deleteMeasurements({ api }: CommandTools, namespace: string): Promise<void> {
  for (const name of [...SIZING_MAPS, USAGE_HISTORY_MAP, CHECKED_MAP])
    await ignoreMissing(api.delete(CONFIG_MAPS, { namespace, name }));
}

/** Returns the lease of another running Mezzo installation in any namespace, if there is one. */
async function findOther(
  { api, clock }: CommandTools,
  { namespace, deployment, lease: leaseName }: UninstallOptions,
): Promise<Lease | undefined> {
  const { own, working } = await findMezzos({ api, clock, leaseName, namespace });
  // A lease's holder identity begins with the holder's Pod name. A released lease has no holder.
  const holder = own?.spec?.holderIdentity ?? '';
  const isOurs = holder === '' || holder.startsWith(`${deployment}-`);
  return working.find((lease) => lease !== own || !isOurs);
}

async function deleteAll(
  { api, log }: CommandTools,
  kinds: readonly ResourceRef[],
  namespaces: Namespaces,
): Promise<number> {
  let deleted = 0;
  for (const ref of kinds) {
    const objects = await listIn(api, ref, namespaces);
    await inParallel(objects, (object) =>
      ignoreMissing(api.delete(ref, keyOf(object), { propagationPolicy: 'Background' })),
    );
    deleted += objects.length;
    log.info('deleted objects', { kind: ref.kind, count: objects.length });
  }
  return deleted;
}

async function waitForTasks(
  { api, clock, log }: CommandTools,
  { stopTimeoutMs: timeoutMs, namespaces }: UninstallOptions,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  for (;;) {
    const tasks = await listTasks(api, namespaces);
    if (tasks.length === 0) return;
    if (clock.monotonicMs() >= deadlineMs) {
      log.warn('tasks did not stop in time', { tasks: tasks.length, timeoutMs });
      return;
    }
    await sleep(clock, POLL_MS);
  }
}

/** Leaves out the Pods of other controllers that have only copied the label. */
const listTasks = async (api: KubeApi, namespaces: Namespaces): Promise<readonly KubeObject[]> =>
  (await listIn(api, PODS, namespaces, TASK_SELECTOR)).filter(isMarkedAsTask);

async function deleteTasks({ api, log }: CommandTools, namespaces: Namespaces): Promise<number> {
  const tasks = await listTasks(api, namespaces);
  const alive = tasks.filter((task) => task.metadata.deletionTimestamp === undefined);
  await inParallel(alive, (task) =>
    ignoreMissing(
      api.delete(
        PODS,
        keyOf(task),
        task.metadata.uid === undefined ? {} : { uid: task.metadata.uid },
      ),
    ),
  );
  if (tasks.length > 0) log.info('deleted the remaining tasks', { count: alive.length });
  return tasks.length;
}

async function removeFinalizers({ api, log }: CommandTools): Promise<number> {
  let removed = 0;
  for (let round = 1; ; round++) {
    let met = 0;
    for (const ref of [PODS, ...ALL_KINDS]) {
      const objects = await listAll(api, ref, ref === PODS ? TASK_SELECTOR : undefined);
      const held = objects.filter((object) => object.metadata.finalizers?.some(isOurs));
      await inParallel(held, (object) => removeFinalizer(api, ref, object));
      met += held.length;
    }
    if (met === 0) break;
    removed += met;
    if (round === MAX_ROUNDS)
      throw new Error(`objects still carried ${FINALIZER_PREFIX} finalizers after ${round} rounds`);
  }
  log.info('finalizers removed', { count: removed });
  return removed;
}

async function removeFinalizer(api: KubeApi, ref: ResourceRef, object: KubeObject): Promise<void> {
  const { finalizers = [], resourceVersion } = object.metadata;
  const kept = finalizers.filter((finalizer) => !isOurs(finalizer));
  const gates = ref === PODS ? ((object as Pod).spec.schedulingGates ?? []) : [];
  const body = {
    metadata: { finalizers: kept, resourceVersion },
    // Remove Mezzo's scheduling gates. Without an operator, a newly created task would otherwise
    // never be scheduled.
    ...(gates.some(({ name }) => isOurs(name))
      ? { spec: { schedulingGates: gates.filter(({ name }) => !isOurs(name)) } }
      : {}),
  };
  try {
    await api.patch(ref, keyOf(object), 'merge', body);
  } catch (error) {
    // The object changed or was deleted after it was listed. The next pass handles it.
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}

const isOurs = (name: string): boolean => name.startsWith(FINALIZER_PREFIX);

/**
 * A waiting borrower requests lent CPU for life, and its deletion could lose work or fail its Job. So
 * if there is one, each node goes on lending all its CPUs, and kube-scheduler can start the Pod.
 */
async function cleanNodes({ api, log }: CommandTools): Promise<number> {
  let keepsLending = false;
  for await (const pods of unboundPods(api))
    keepsLending ||= pods.some(
      (pod) => !pod.metadata.deletionTimestamp && requestsLentCpu(pod.spec),
    );
  const nodes = (await listAll<Node>(api, NODES)).filter(
    ({ status }) =>
      keepsLending || Object.keys({ ...status?.capacity, ...status?.allocatable }).some(isOurs),
  );
  await inParallel(nodes, (node) => {
    const cpuMillis = amountOf(resourcesFromKube(node.status?.allocatable), 'cpus');
    const lent = keepsLending && { [REVOCABLE_CPU]: String(cpuMillis) };
    const status = {
      capacity: { ...nullsFor(node.status?.capacity), ...lent },
      allocatable: { ...nullsFor(node.status?.allocatable), ...lent },
    };
    return ignoreMissing(
      api.patch(NODES, keyOf(node), 'merge', { status }, { subresource: 'status' }),
    );
  });
  const outcome = keepsLending
    ? `${REVOCABLE_CPU} stays for waiting Pods`
    : 'extended resources removed';
  log.info(outcome, { nodes: nodes.length });
  return nodes.length;
}

/** Builds a merge patch that removes Mezzo's resources by setting them to null. */
function nullsFor(amounts: { readonly [name: string]: string } = {}): Record<string, null> {
  return Object.fromEntries(
    Object.keys(amounts)
      .filter(isOurs)
      .map((name) => [name, null]),
  );
}

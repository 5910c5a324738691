import {
  type AgentId,
  agentId,
  type FrameworkId,
  offerId,
  type RolePath,
  type TaskId,
  taskId,
} from '../../../../../common/model/ids.ts';
import { ANNOTATION, LABEL } from '../../../../../common/model/labels.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import type { Allowance } from '../../../../../common/schema/crd/allowance.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { type CallOf, refuseMsOf } from '../../../../../common/schema/mesos/call.ts';
import type { ExecutorInfo, TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import { DEFAULT_ROLE } from '../../../capacity/roleTable.ts';
import type { Scheduling } from '../../../offers/frameworkCalls.ts';
import type {
  LaunchRequest,
  Offer,
  OfferOperation,
  OperationVerdict,
} from '../../../offers/types.ts';
import type { OperationResult } from '../../../reservations/frameworkReservations.ts';
import type { ReservationOperation } from '../../../reservations/planOperation.ts';
import type { VolumeOperation } from '../../../reservations/planVolume.ts';
import { withDeviceTolerations } from '../../../tasks/deviceTolerations.ts';
import type { FetcherConfig } from '../../../tasks/fetcherContainer.ts';
import type { LaunchFailure } from '../../../tasks/launchFailure.ts';
import type { ExecutorLaunches } from '../executor/executorLaunches.ts';
import { withOverhead } from '../pod/divideResources.ts';
import { taskGroupToPod } from '../pod/groupToPod.ts';
import { templateNameOf } from '../pod/namedTemplate.ts';
import type { PodContext } from '../pod/podContext.ts';
import type { Privileges } from '../pod/privileges.ts';
import { taskToPod } from '../pod/taskToPod.ts';
import { templateToPod } from '../pod/templateToPod.ts';
import { launchFault } from '../registration/decideAllowance.ts';
import { seenOffer } from '../registration/inheritedRole.ts';
import {
  droppedForOffers,
  failedLaunch,
  invalidTask,
  type RefusedTask,
  refusedByCycle,
} from '../status/refusedTask.ts';
import type { FrameworkAction, FrameworkPlace } from '../types.ts';
import { decideOperations, invalidGroup, type OperationStep, tasksOf } from './decideOperations.ts';
import type { OperationStatuses } from './operationStatuses.ts';
import type { OpenPorts, PortBook } from './portBook.ts';
import type { StartingTasks } from './startingTasks.ts';
import type { TemplateFit } from './templateFit.ts';
import { VolumeBook } from './volumeBook.ts';

/** The facts about a framework that a launch needs. */
export interface LaunchingFramework {
  readonly place: FrameworkPlace;
  readonly principal: string;
  readonly roles: readonly RolePath[];
  /** True if the framework has the SHARED_RESOURCES capability. */
  readonly seesShared: boolean;
  readonly podTemplate: FrameworkObject['spec']['podTemplate'];
  readonly templates: FrameworkObject['spec']['templates'];
  /** The tier of tasks without revocable resources. Default: production. */
  readonly tier?: FrameworkObject['spec']['tier'];
  /** Privileges that the principal has beyond those allowed in a restricted Pod. Default: none. */
  readonly privileges?: Privileges;
  readonly inheritedRole?: RolePath | undefined;
  /** Limits the launches in `*`, if the framework's namespace has a role. */
  readonly allowances?: ReadonlyMap<RolePath, Allowance>;
}

export interface LaunchesOptions {
  readonly scheduling: Pick<Scheduling, 'perform' | 'offered' | 'reservations'>;
  readonly defaultImage: string;
  readonly runAsUser: number | undefined;
  readonly impersonate: boolean;
  /** Fetcher settings. Without them, tasks with URIs are rejected. */
  readonly fetcher?: FetcherConfig;
  readonly ports: Pick<PortBook, 'open'>;
  readonly fit: Pick<TemplateFit, 'read'>;
  readonly starting: StartingTasks;
  /** Whether the framework has a task with this id on any agent. */
  readonly isTaken: (framework: FrameworkId, task: TaskId) => boolean;
  readonly countIn: (framework: FrameworkId, role: RolePath) => number;
  readonly onLaunchFailed: (framework: FrameworkId) => void;
  readonly onRefused: (
    framework: FrameworkId,
    agent: AgentId | undefined,
    refused: RefusedTask,
  ) => void;
  readonly operations: Pick<OperationStatuses, 'refuse' | 'begin' | 'finish' | 'underWay'>;
  /** Called when an operation on reservations or volumes has ended. */
  readonly onAction: (framework: FrameworkId, action: FrameworkAction) => void;
  /** Plans a task that names a custom executor. */
  readonly planExecutorTask: ExecutorLaunches['plan'];
}

/** The offer, ports and volumes available to the operations of an ACCEPT. */
interface AcceptedOffers {
  readonly offer: Offer;
  readonly ports: OpenPorts;
  readonly volumes: VolumeBook;
}

/** One operation for the allocation cycle, and the data needed to report its outcome. */
interface PreparedOperation {
  readonly operation: OfferOperation;
  /** Ids of the tasks of a launch; the first one identifies the Pod. */
  readonly tasks: readonly TaskId[];
  readonly isGroup: boolean;
  /** Operation id, set by the framework. */
  readonly id: string | undefined;
}

type OperationAction = Extract<FrameworkAction, { readonly kind: 'operation' }>;

const actionOf = (agent: AgentId, operation: OfferOperation): OperationAction | undefined =>
  operation.kind === 'launch' ? undefined : { kind: 'operation', agent, operation };

/**
 * Maximum number of operations with an id in progress concurrently. Further operations are
 * rejected.
 */
const MAX_IN_PROGRESS = 1_000;

/** Handles ACCEPT calls and reports the outcome of their operations. */
export class Launches {
  readonly #options: LaunchesOptions;
  /** Operations that are being written, by name. */
  readonly #writing = new Map<string, OperationAction>();

  constructor(options: LaunchesOptions) {
    this.#options = options;
  }

  accept(
    framework: LaunchingFramework,
    body: CallOf<'ACCEPT'>['body'],
  ): { readonly outgrownRole?: RolePath | undefined } {
    const { scheduling } = this.#options;
    const { id } = framework.place;
    const ids = body.offer_ids.map((wireId) => offerId(wireId.value));
    const offer = firstOf(ids, (acceptedId) => scheduling.offered(id, acceptedId));
    const reservations = () => scheduling.reservations();
    const seen = (made: Offer) => seenOffer(framework, made, reservations);
    const steps = decideOperations(body.operations, {
      isTaken: (task) => this.#options.isTaken(id, taskId(task)),
      frameworkId: id,
      principal: framework.principal,
      roles: framework.roles,
      seesShared: framework.seesShared,
      offer: offer && seen(offer),
      isInherited: offer !== undefined && offer.role === framework.inheritedRole,
      isClosed: offer !== undefined && framework.allowances?.get(offer.role)?.role !== undefined,
    });
    const ports = this.#options.ports.open(ids);
    const offers = ids.flatMap((acceptedId) => scheduling.offered(id, acceptedId) ?? []);
    const volumes = new VolumeBook(id, offers.map(seen), reservations);
    const accepted = offer === undefined ? undefined : { offer, ports, volumes };
    const reports: (() => void)[] = [];
    const performed: PreparedOperation[] = [];
    let performedTasks = 0;
    let outgrownRole: RolePath | undefined;
    for (const [index, step] of steps.entries()) {
      // The name is unique because an offer can only be accepted once.
      const name = `${ids[0] ?? ''}#${index}`;
      const made = accepted && this.#performed(framework, step, accepted, name);
      const excess =
        made?.ok && offer
          ? this.#refuseExcess(framework, offer.role, made.value, performedTasks)
          : undefined;
      if (excess !== undefined) outgrownRole = offer?.role;
      const prepared = excess ?? made;
      if (prepared?.ok === true) {
        performed.push(prepared.value);
        performedTasks += prepared.value.tasks.length;
      } else reports.push(() => this.#report(id, offer, prepared?.refusal ?? refusalsIn(step)));
    }
    const operations = performed.map((entry) => entry.operation);
    const outcome = scheduling.perform(id, ids, operations, refuseMsOf(body.filters));
    if (outcome.kind === 'invalidOffers') {
      this.#refuseAll(id, body.operations, outcome.message);
      return {};
    }
    ports.keep(outcome.agent);
    for (const report of reports) report();
    for (const [index, verdict] of outcome.verdicts.entries()) {
      const entry = performed[index];
      if (entry !== undefined) this.#onVerdict(id, outcome, entry, verdict);
    }
    return { outgrownRole };
  }

  /** Refuses a launch in a closed role that does not fit in the unused part of the allowance. */
  #refuseExcess(
    { place, allowances, tier = 'production' }: LaunchingFramework,
    role: RolePath,
    prepared: PreparedOperation,
    earlierTasks: number,
  ): Result<PreparedOperation, Refusals> | undefined {
    const { operation, tasks } = prepared;
    const allowance = allowances?.get(role);
    if (allowance === undefined || operation.kind !== 'launch') return undefined;
    const count = this.#options.countIn(place.id, role) + earlierTasks + tasks.length;
    const fault = launchFault(allowance, { ...operation.launch, tier }, count);
    return fault === undefined
      ? undefined
      : refusedTasks(tasks.map((task) => droppedForOffers(task, fault)));
  }

  /** Refuses every operation of the call. */
  #refuseAll(
    id: FrameworkId,
    operations: CallOf<'ACCEPT'>['body']['operations'],
    why: string,
  ): void {
    for (const task of tasksOf(operations)) {
      const agent = agentId(task.agent_id.value);
      this.#options.onRefused(id, agent, droppedForOffers(task.task_id.value, why));
    }
    for (const { id: operation, type } of operations) {
      if (operation === undefined || type === 'LAUNCH' || type === 'LAUNCH_GROUP') continue;
      const message = `Operation with invalid offers: ${why}`;
      this.#options.operations.refuse(id, operation.value, message);
    }
  }

  /** Reports refusals to the framework. */
  #report(id: FrameworkId, offer: Offer | undefined, refusals: Refusals): void {
    for (const refused of refusals.tasks) this.#options.onRefused(id, offer?.agent, refused);
    if (refusals.operation !== undefined)
      this.#options.operations.refuse(id, refusals.operation.id, refusals.operation.message);
  }

  #onVerdict(
    id: FrameworkId,
    { agent, role }: Pick<Offer, 'agent' | 'role'>,
    prepared: PreparedOperation,
    verdict: OperationVerdict,
  ): void {
    const { onAction, onRefused, operations, starting } = this.#options;
    const action = actionOf(agent, prepared.operation);
    switch (verdict.kind) {
      case 'launching':
        starting.add(id, { agent, role, together: prepared.tasks, isGroup: prepared.isGroup });
        return;
      case 'refused':
        for (const task of prepared.tasks)
          onRefused(id, agent, refusedByCycle({ ...verdict, task }, prepared.isGroup));
        return;
      case 'reserving':
        if (action !== undefined) this.#writing.set(verdict.operation, action);
        if (prepared.id !== undefined)
          operations.begin(id, { operation: verdict.operation, id: prepared.id, agent });
        return;
      case 'operationRefused':
        if (action !== undefined) onAction(id, { ...action, fault: verdict.message });
        if (prepared.id !== undefined) operations.refuse(id, prepared.id, verdict.message);
    }
  }

  /** Handles the success or failure of a reservation write. */
  onOperation(framework: FrameworkId, operation: string, result: OperationResult): void {
    const action = this.#writing.get(operation);
    this.#writing.delete(operation);
    const failure = result.kind === 'finished' ? {} : { fault: result.message };
    if (action !== undefined) this.#options.onAction(framework, { ...action, ...failure });
    this.#options.operations.finish(
      framework,
      operation,
      result.kind === 'finished'
        ? { state: 'OPERATION_FINISHED' }
        : { state: 'OPERATION_FAILED', message: result.message },
    );
  }

  onLaunchFailed(framework: FrameworkId, task: TaskId, failure: LaunchFailure): void {
    const { starting, onRefused } = this.#options;
    const { agent, together = [task], isGroup = false } = starting.get(framework, task) ?? {};
    for (const member of together) {
      starting.end(framework, member);
      onRefused(framework, agent, failedLaunch(member, failure, isGroup));
    }
    this.#options.onLaunchFailed(framework);
  }

  /** The operation for the allocation cycle, or why it is refused. */
  #performed(
    framework: LaunchingFramework,
    step: OperationStep,
    accepted: AcceptedOffers,
    name: string,
  ): Result<PreparedOperation, Refusals> {
    switch (step.kind) {
      case 'task': {
        const context = this.#podContext(framework, accepted);
        const { executor } = step.info;
        if (executor !== undefined)
          return this.#inExecutor(
            framework,
            { ...step.info, executor },
            { accepted, context, name },
          );
        const template = templateNameOf(step.info, context);
        const made =
          template === undefined
            ? taskToPod(step.info, context)
            : templateToPod(step.info, template, context);
        if (!made.ok) return refusedTasks([invalidTask(step.info.task_id.value, made.refusal)]);
        accepted.ports.claim(made.value.pod);
        return ok(this.#launch(framework, made.value, name));
      }
      case 'group': {
        const context = this.#podContext(framework, accepted);
        const made = taskGroupToPod(step.tasks, step.executor, context);
        if (!made.ok) return refusedTasks(invalidGroup(step.tasks, made.refusal));
        // A SHUTDOWN call names the group's executor, so the executor id is stored on the Pod.
        const executor = { [ANNOTATION.executorId]: step.executor.executor_id.value };
        const group = { ...made.value, pod: annotated(made.value.pod, executor) };
        accepted.ports.claim(group.pod);
        return ok(this.#launch(framework, group, name, idsOf(step.tasks)));
      }
      case 'volumes':
        accepted.volumes.note(step.asked, name);
        return this.#write(framework.place, step.id, { ...step.asked, operation: name });
      case 'reservation':
        return this.#write(framework.place, step.id, { ...step.asked, operation: name });
      case 'refusedTasks':
      case 'refusedOperation':
        return refuse(refusalsIn(step));
    }
  }

  #inExecutor(
    framework: LaunchingFramework,
    info: TaskInfo & { readonly executor: ExecutorInfo },
    asked: {
      readonly accepted: AcceptedOffers;
      readonly context: PodContext;
      readonly name: string;
    },
  ): Result<PreparedOperation, Refusals> {
    const { accepted, context, name } = asked;
    const planned = this.#options.planExecutorTask(info, info.executor, context);
    if (!planned.ok) return refusedTasks([planned.refusal]);
    accepted.ports.claim(planned.value.pod);
    return ok(this.#launch(framework, planned.value, name));
  }

  /** Prepares an operation that writes Reservation objects. */
  #write(
    { id: framework, namespace, objectName }: FrameworkPlace,
    id: string | undefined,
    asked: ReservationOperation | VolumeOperation,
  ): Result<PreparedOperation, Refusals> {
    if (this.#options.operations.underWay >= MAX_IN_PROGRESS)
      return refusedOperation(id, 'too many operations are being written; try again');
    const { operation: name } = asked;
    const record = { framework, object: `${namespace}/${objectName}`, operation: name };
    const operation = id === undefined ? asked : { ...asked, record: { ...record, id } };
    return ok({ operation, tasks: [], isGroup: false, id });
  }

  #launch(
    { principal, place, templates }: LaunchingFramework,
    made: Omit<LaunchRequest, 'impersonate'>,
    name: string,
    group?: readonly TaskId[],
  ): PreparedOperation {
    const pod = { ...made.pod, spec: withDeviceTolerations(made.pod.spec) };
    const template = templates?.find(
      (named) => named.name === pod.metadata.labels?.[LABEL.template],
    );
    const launch: LaunchRequest = {
      ...made,
      ...(templates && { readFit: () => this.#options.fit.read(place.namespace, template) }),
      ...(template && { withOverhead }),
      pod: annotated(pod, { [ANNOTATION.launch]: name }),
      ...(this.#options.impersonate ? { impersonate: principal } : {}),
    };
    return {
      operation: { kind: 'launch', launch },
      tasks: group ?? [made.task],
      isGroup: group !== undefined,
      id: undefined,
    };
  }

  #podContext(
    framework: LaunchingFramework,
    { offer, ports, volumes }: AcceptedOffers,
  ): PodContext {
    const { place, podTemplate, templates, tier, privileges, inheritedRole, allowances } =
      framework;
    const { defaultImage, runAsUser, fetcher } = this.#options;
    return {
      place,
      role: offer.role,
      isInherited:
        allowances?.has(DEFAULT_ROLE) === true && offer.role === (inheritedRole ?? DEFAULT_ROLE),
      podTemplate,
      templates,
      tier,
      defaultImage,
      runAsUser,
      offeredPorts: ports.ranges(),
      volumes: volumes.list(),
      ...(fetcher === undefined ? {} : { fetcher }),
      ...(privileges === undefined ? {} : { privileges }),
    };
  }
}

function firstOf<Id, Found>(
  ids: readonly Id[],
  find: (id: Id) => Found | undefined,
): Found | undefined {
  for (const id of ids) {
    const found = find(id);
    if (found !== undefined) return found;
  }
  return undefined;
}

interface Refusals {
  readonly tasks: readonly RefusedTask[];
  readonly operation: { readonly id: string; readonly message: string } | undefined;
}

const refusedTasks = (tasks: readonly RefusedTask[]): Result<never, Refusals> =>
  refuse({ tasks, operation: undefined });

/** Operations without an id get no status. */
const refusedOperation = (id: string | undefined, message: string): Result<never, Refusals> =>
  refuse({ tasks: [], operation: id === undefined ? undefined : { id, message } });

function refusalsIn(step: OperationStep): Refusals {
  const tasks = step.kind === 'refusedTasks' ? step.refused : [];
  if (step.kind !== 'refusedOperation' || step.id === undefined)
    return { tasks, operation: undefined };
  return { tasks, operation: { id: step.id, message: step.message } };
}

const idsOf = (tasks: readonly TaskInfo[]): readonly TaskId[] =>
  tasks.map((info) => taskId(info.task_id.value));

function annotated(pod: Pod, more: { readonly [name: string]: string }): Pod {
  const annotations = { ...pod.metadata.annotations, ...more };
  return { ...pod, metadata: { ...pod.metadata, annotations } };
}

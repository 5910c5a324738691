import { LABEL } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import type { AllocationPlan } from '../../allocator/types.ts';
import { attributesOf } from '../../capacity/agents.ts';
import { reservesResources } from '../../reservations/operationRecords.ts';
import { forEachInSteps, mapInSteps } from '../../runtime/inSlices.ts';
import type { World } from '../../runtime/world.ts';
import type { ViewInput } from '../../views/gatherViews.ts';
import { type AgentSources, viewedAgents } from './gatherAgents.ts';
import { viewedExecutors } from './gatherExecutors.ts';
import { type FrameworkSources, frameworksWithoutTasks, withTasks } from './gatherFrameworks.ts';
import { knownRoles, viewedRoles } from './gatherRoles.ts';
import { type SentStates, viewedTasks } from './gatherTasks.ts';
import { taskIndexSteps } from './taskIndex.ts';
import type {
  ClusterView,
  ViewedInverseAnswer,
  ViewedTask,
  ViewedWindow,
  ViewScope,
} from './types.ts';

export interface ClusterViewInput extends ViewInput, AgentSources, FrameworkSources {
  /** The allocator's last plan; undefined before its first cycle. */
  readonly plan: AllocationPlan | undefined;
  readonly nowMs: number;
  readonly counts?: ClusterView['counts'];
  /** Answers of frameworks to inverse offers. */
  readonly inverseAnswers: readonly ViewedInverseAnswer[];
}

/**
 * Builds the view of the cluster in Mesos's terms from the caches and the state in memory. The first
 * step takes the lists of Pods, agents, frameworks, roles and offers, so that they describe one
 * moment.
 */
export function* gatherClusterView(
  input: ClusterViewInput,
  { agent, withoutRoles }: ViewScope = {},
): Generator<void, ClusterView> {
  const { world, gathered, plan, nowMs } = input;
  const pods = agent === undefined ? world.pods.list() : world.pods.byIndex('node', agent);
  const agents = gathered.snapshot.agents.filter(
    (each) => agent === undefined || each.id === agent,
  );
  const registered = frameworksWithoutTasks(input);
  const rows = withoutRoles ? [] : knownRoles(input, registered);
  yield;
  const tasks = yield* tasksOf(pods, input);
  const frameworks = yield* withTasks(registered, yield* taskIndexSteps(tasks));
  const allWindows = yield* mapInSteps(world.maintenanceWindows.list(), (window) =>
    viewedWindow(world, window, nowMs),
  );
  const windows = allWindows.filter((window) => nowMs < window.startMs + window.durationMs);
  return {
    agents: yield* viewedAgents(input, agents, { tasks, windows, frameworks }),
    reservations: activeReservations(world),
    frameworks,
    tasks,
    executors: yield* viewedExecutors(pods),
    roles: withoutRoles ? [] : viewedRoles(world, rows, frameworks, plan?.shares ?? []),
    windows: windows.toSorted((left, right) => left.startMs - right.startMs),
    inverseAnswers: input.inverseAnswers,
    ...(input.counts === undefined ? {} : { counts: input.counts }),
  };
}

function* tasksOf(
  pods: readonly Pod[],
  { world, summaries }: ClusterViewInput,
): Generator<void, readonly ViewedTask[]> {
  const summaryOf = new Map(summaries.map((summary) => [summary.id, summary]));
  const tasks: ViewedTask[] = [];
  yield* forEachInSteps(pods, (pod) => {
    const sent: SentStates = (framework, task) => {
      const state = summaryOf.get(framework)?.sentStateOf(task);
      // If the Pod has gone since the first step, the state may be of a new task with the same id.
      return state && world.pods.get(pod.metadata)?.metadata.uid === pod.metadata.uid
        ? state
        : undefined;
    };
    tasks.push(...viewedTasks(pod, sent));
  });
  return tasks;
}

const activeReservations = (world: World): ReadonlyMap<string, ReservationObject> =>
  new Map(
    world.reservations
      .list()
      .filter(reservesResources)
      .map((reservation) => [reservation.metadata.name, reservation] as const),
  );

function viewedWindow(
  world: World,
  window: ReturnType<World['maintenanceWindows']['list']>[number],
  nowMs: number,
): ViewedWindow {
  const { agents, selector, start, durationSeconds, mode } = window.spec;
  const startMs = Date.parse(start);
  const durationMs = durationSeconds * 1000;
  const selected =
    agents ??
    world.nodes
      .list()
      .filter((node) => {
        const has = attributesOf(node, world.agents.get({ name: node.metadata.name }));
        return Object.entries(selector ?? {}).every(([key, value]) => has[key] === value);
      })
      .map((node) => node.metadata.name);
  return {
    name: window.metadata.name,
    agents: selected.toSorted(),
    startMs,
    durationMs,
    mode: mode ?? 'Drain',
    active: nowMs >= startMs && nowMs < startMs + durationMs,
    bySelector: agents === undefined,
    isAgentDrain: window.metadata.labels?.[LABEL.agentDrain] !== undefined,
  };
}

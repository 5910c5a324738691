import { parseJobKey } from '../../../../common/model/keys.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import type { InverseAnswerRow } from '../../allocator/inverseOfferBook.ts';
import { emptiedBy } from '../../capacity/emptiedAgents.ts';
import { type Controller, ownKey, watch } from '../../runtime/controller.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { stallsAtMs, withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { World } from '../../runtime/world.ts';
import { mustLeaveFirst } from '../../tasks/discovery.ts';
import { type KillTaskOrder, killTask } from '../../tasks/killTask.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { hasUnreadableOwner } from '../../tasks/unreadableOwner.ts';
import { otherPodsOn } from '../agent/otherPods.ts';
import { type DrainStep, decideDrain } from './decideDrain.ts';
import { gatherDrain, tasksOn } from './gatherDrain.ts';
import { readyCondition } from './readyCondition.ts';
import { type WaitingJob, waitingJobOf } from './waitingJobs.ts';
import { agentsOf, endOf, phaseOf, startOf } from './windows.ts';

export interface MaintenanceOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly inverseAnswers: () => readonly InverseAnswerRow[];
  /** Returns the Pods whose create requests have no known result yet. */
  readonly starting: () => readonly Pod[];
}

interface Progress {
  readonly agents: AgentProgress[];
  /** Jobs that cannot lose an instance now. */
  readonly waitsFor: readonly WaitingJob[];
  /** Tasks that could not be moved, each with the reason. */
  readonly blocked: readonly string[];
}

type AgentProgress = NonNullable<NonNullable<MaintenanceWindowObject['status']>['agents']>[number];

const DRAIN_CHECK_MS = 2_000;
/** Maximum timer delay, because the wall clock may jump. */
const MAX_SLEEP_MS = 10 * 60_000;
const IDLE_STATE = { Scheduled: 'Waiting', Done: 'Released' } as const;
/** Maximum number of agents listed in a status. */
const MAX_LISTED_AGENTS = 1_000;

/**
 * Freezes the agents of an active window. In mode Drain it also evicts their tasks, from a few
 * agents at a time.
 */
export function createMaintenanceController(options: MaintenanceOptions): Controller {
  let last: Promise<unknown> = Promise.resolve();
  // Two windows that decide at the same time could both take the last instance that a job may lose.
  const oneAtATime = async <T>(step: () => Promise<T>): Promise<T> => {
    const turn = last.then(step, step);
    last = turn;
    return await turn;
  };
  return {
    name: 'maintenance',
    watches: [watch(options.world.maintenanceWindows, ownKey)],
    async reconcile(name) {
      const window = options.world.maintenanceWindows.get({ name });
      if (window === undefined || options.world.maintenanceWindows.isUnreadable({ name }))
        return { kind: 'awaitChange' };
      const nowMs = options.clock.nowMs();
      const phase = phaseOf(window, nowMs);
      if (phase === 'Done' && isClosed(window)) return { kind: 'awaitChange' };
      const {
        agents: present,
        waitsFor,
        blocked,
      } = phase === 'Active'
        ? await oneAtATime(() => drainStep(options, window))
        : { agents: agentsIn(options, window, IDLE_STATE[phase]), waitsFor: [], blocked: [] };
      const absent = absentAgents(options.world, window);
      const isDraining = phase === 'Active' && window.spec.mode === 'Drain';
      const { agents, stopping, others } = withRemaining(
        options.world,
        [...present, ...absent.left],
        isDraining,
      );
      const generation = window.metadata.generation ?? 0;
      const ready = readyCondition(window, {
        phase,
        agents,
        unknown: absent.unknown,
        waitsFor,
        blocked,
        stopping,
        others,
      });
      const conditions = withMainCondition(window.status?.conditions, ready, {
        kind: 'MaintenanceWindow',
        generation,
        nowIso: isoTime(nowMs),
      });
      await writeStatus<MaintenanceWindowObject>(options.kube, MAINTENANCE_WINDOWS, window, {
        ...window.status,
        observedGeneration: generation,
        phase,
        agents: listedOf(agents),
        conditions,
      });
      if (phase === 'Done') {
        if (ready.reason === 'EndedUndrained')
          options.recorder.event(window, 'Warning', ready.reason, ready.message);
        return { kind: 'awaitChange' };
      }
      const untilMs =
        phase === 'Scheduled'
          ? startOf(window) - nowMs
          : Math.min(endOf(window) - nowMs, DRAIN_CHECK_MS);
      const stallsInMs = (stallsAtMs('MaintenanceWindow', conditions) ?? Infinity) - nowMs;
      return {
        kind: 'requeueAfter',
        delayMs: Math.max(Math.min(untilMs, stallsInMs, MAX_SLEEP_MS), 1),
      };
    },
  };
}

/** Names the Pods that a drain waits for or leaves behind, and counts the latter for each agent. */
function withRemaining(world: World, all: readonly AgentProgress[], isDraining: boolean) {
  const stopping: string[] = [];
  const others: string[] = [];
  const agents = all.map((agent) => {
    if (!isDraining) return agent;
    const named = (pods: readonly Pod[]) =>
      pods.map(({ metadata }) => `${metadata.namespace}/${metadata.name} on ${agent.name}`).sort();
    const tasks = agent.state === 'Draining' ? tasksOn(world, agent.name) : [];
    stopping.push(...named(tasks.filter(({ deleting }) => deleting).map(({ pod }) => pod)));
    const left = named(otherPodsOn(world, agent.name));
    others.push(...left);
    return left.length === 0 ? agent : { ...agent, otherPods: left.length };
  });
  return { agents, stopping, others };
}

/**
 * Returns as many agents as fit in a status, in their original order. Draining agents take
 * precedence, because jobs look them up in the status in order to place successors on other agents.
 */
function listedOf(agents: readonly AgentProgress[]): AgentProgress[] {
  const rankOf = ({ state }: AgentProgress): number => (state === 'Draining' ? 0 : 1);
  const emptiedFirst = agents.toSorted((left, right) => rankOf(left) - rankOf(right));
  const listed = new Set(emptiedFirst.slice(0, MAX_LISTED_AGENTS));
  return agents.filter((agent) => listed.has(agent));
}

/** Agents in the spec that do not exist: removed during the window, or misspelt. */
function absentAgents(
  world: World,
  { spec, status }: MaintenanceWindowObject,
): { readonly left: readonly AgentProgress[]; readonly unknown: readonly string[] } {
  const names = (spec.agents ?? []).filter((name) => world.nodes.get({ name }) === undefined);
  const wasHere = (name: string): boolean =>
    status?.agents?.some((agent) => agent.name === name) === true;
  return {
    left: names
      .filter(wasHere)
      .map((name) => ({ name, state: 'Released', tasksLeft: tasksOn(world, name).length })),
    unknown: names.filter((name) => !wasHere(name)),
  };
}

/**
 * True if the window's status already records how the window ended. Tasks that start on its agents
 * later do not change that record.
 */
const isClosed = ({ metadata, status }: MaintenanceWindowObject): boolean =>
  status?.phase === 'Done' && status.observedGeneration === metadata.generation;

/** Evicts the tasks that may leave now; frozen agents wait for their turn. */
async function drainStep(
  options: MaintenanceOptions,
  window: MaintenanceWindowObject,
): Promise<Progress> {
  const { world, clock, recorder } = options;
  if (window.spec.mode !== 'Drain')
    return { agents: agentsIn(options, window, 'Frozen'), waitsFor: [], blocked: [] };
  const input = gatherDrain(world, window, options.starting(), clock.nowMs());
  const steps = decideDrain(input);
  const blocked: string[] = [];
  for (const { name, state, move, tasksLeft } of steps) {
    const tasks = new Map(tasksOn(world, name).map((task) => [task.key, task]));
    for (const key of move) {
      const task = tasks.get(key);
      if (task === undefined) continue;
      if (input.honoursJobs && hasUnreadableOwner(world, task)) {
        blocked.push(
          `${key} (this version of Mezzo cannot read its job or framework, so nothing would replace it)`,
        );
        continue;
      }
      const why = await moveAway(options, task, {
        why: `maintenance window ${window.metadata.name} drains ${name}`,
        overridesSla: !input.honoursJobs,
      });
      if (why !== undefined) blocked.push(`${key} (${why})`);
    }
    const before = window.status?.agents?.find((agent) => agent.name === name);
    if (state === 'Draining' && before?.state !== 'Draining')
      recorder.event(
        window,
        'Normal',
        'AgentDraining',
        `moving ${tasksLeft} task(s) away from ${name}`,
      );
  }
  const answers = answersBy(options);
  return {
    agents: steps.map(({ name, state, tasksLeft }) => ({
      name,
      state,
      tasksLeft,
      ...answers(name),
    })),
    waitsFor: waitingJobs(world, window, steps),
    blocked,
  };
}

function jobOf({ serviceJobs }: World, jobKey = ''): ServiceJobObject | undefined {
  const { kind, namespace, name } = parseJobKey(jobKey);
  return kind === 'ServiceJob' ? serviceJobs.get({ namespace, name }) : undefined;
}

function waitingJobs(
  world: World,
  window: MaintenanceWindowObject,
  steps: readonly DrainStep[],
): readonly WaitingJob[] {
  const known = new Set(emptiedBy(window));
  const waits = new Map<string, WaitingJob>();
  for (const { name, waitsFor } of steps)
    for (const key of waitsFor) {
      const job = jobOf(world, key);
      if (job !== undefined) waits.set(key, waitingJobOf(key, job, !known.has(name)));
    }
  return [...waits.values()].toSorted((left, right) => (left.key < right.key ? -1 : 1));
}

/**
 * Evicts a task. Returns the reason if it cannot be evicted now, so that the caller can continue
 * with other tasks.
 */
async function moveAway(
  options: MaintenanceOptions,
  task: TaskView,
  cause: Pick<KillTaskOrder, 'why' | 'overridesSla'>,
): Promise<string | undefined> {
  const { world, clock } = options;
  const isFound = jobOf(world, task.jobKey)?.spec.discovery?.enabled === true;
  const leavesFirst = isFound && mustLeaveFirst(task.pod);
  const order = { ...cause, cause: 'drain', leavesFirst } as const;
  try {
    const outcome = await killTask(options, task, { ...order, nowMs: clock.nowMs() });
    return outcome.kind === 'blocked' ? outcome.message : undefined;
  } catch (error) {
    // The Pod has changed since it was read. The next reconcile retries.
    if (isKubeError(error, 'conflict')) return undefined;
    if (isKubeError(error)) return error.message;
    throw error;
  }
}

function agentsIn(
  options: MaintenanceOptions,
  window: MaintenanceWindowObject,
  state: AgentProgress['state'],
): AgentProgress[] {
  const answers = answersBy(options);
  return agentsOf(options.world, window).map((name) => ({
    name,
    state,
    tasksLeft: tasksOn(options.world, name).length,
    ...answers(name),
  }));
}

/** Returns a function that looks up how frameworks answered the inverse offers for an agent. */
function answersBy({ inverseAnswers }: MaintenanceOptions) {
  const byAgent = Map.groupBy(inverseAnswers(), (row): string => row.agent);
  return (agent: string): Partial<AgentProgress> => {
    const rows = byAgent.get(agent);
    if (rows === undefined) return {};
    const count = (answer: string): number => rows.filter((row) => row.answer === answer).length;
    return {
      answers: {
        accepted: count('accepted'),
        declined: count('declined'),
        unknown: count('unknown'),
      },
    };
  };
}

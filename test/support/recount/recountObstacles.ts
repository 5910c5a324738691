import type { TaskGroup } from '../../../common/model/job.ts';
import { fits } from '../../../common/model/resources.ts';
import type { ControllerSet } from '../../../operator/src/manager/controllerSet.ts';
import { failedCheck } from '../../../operator/src/placement/fitChecks.ts';
import { limitOnAllAgents } from '../../../operator/src/placement/limitCauses.ts';
import { quotaVeto, requestOn } from '../../../operator/src/placement/quotaChecks.ts';
import { fitsWhenEmpty } from '../../../operator/src/placement/roomWhenEmpty.ts';
import type { Obstacle } from '../../../operator/src/scheduler/obstacles/obstacleTable.ts';
import {
  type ClusterSources,
  simulateAll,
} from '../../../operator/src/scheduler/obstacles/simulate.ts';
import { dueTasks } from './dueTasks.ts';
import type { Recount } from './recount.ts';

/** A task may fit for this many passes before it is placed. All safety timers take longer. */
const MAX_IDLE_PASSES = 8;

type Fail = (difference: string) => void;

/**
 * Finds missed wakes. The checks run when the operator reads an obstacle, because it has then just
 * refreshed its caches, so that they change nothing by reading them.
 */
export const recountObstacles: Recount = ({ controllers }, operator) => {
  const differences: string[] = [];
  const fail: Fail = (difference) => void (operator.isLeader() && differences.push(difference));
  checkObstacles(controllers, fail);
  checkHopeless(controllers, fail);
  checkPlacement(controllers, fail);
  return () => differences.shift();
};

/** Evaluates every agent, and remembers nothing. */
function freshObstacle(sources: ClusterSources, group: TaskGroup): Obstacle | undefined {
  const simulation = simulateAll(sources, group);
  const context = simulation.contextOf(group);
  const possible = simulation.hosts.filter(({ agent }) => fitsWhenEmpty(agent, context));
  if (possible.length === 0) return 'agents';
  if (limitOnAllAgents(simulation, group)) return 'limit';
  const roomy = possible.filter(
    (host) => fits(group.resources, host.resources) && fits(group.revocable, host.revocable),
  );
  if (roomy.length === 0) return 'room';
  const allowed = roomy.filter((host) => !failedCheck(host, context));
  if (allowed.length === 0) return 'rule';
  const isKept = allowed.every((host) => quotaVeto(simulation.quota, requestOn(host, group)));
  return isKept ? 'guarantee' : undefined;
}

function checkObstacles({ preemption: { obstacles } }: ControllerSet, fail: Fail): void {
  const obstacleOf = obstacles.obstacleOf.bind(obstacles);
  obstacles.obstacleOf = (group) => {
    const [stored, fresh] = [obstacleOf(group), freshObstacle(obstacles.sources, group)];
    if (stored !== fresh)
      fail(
        `the obstacle of ${group.jobKey} is ${fresh ?? 'gone'}, but the operator has ${stored ?? 'none'}`,
      );
    return stored;
  };
}

/** A real search for victims must fail for each group that counts as hopeless. */
function checkHopeless({ preemption, holds }: ControllerSet, fail: Fail): void {
  const { obstacles } = preemption;
  const [refresh, whyHopeless] = [
    obstacles.refresh.bind(obstacles),
    obstacles.whyHopeless.bind(obstacles),
  ];
  let indexed: ClusterSources | undefined;
  obstacles.refresh = (index) => (index ? (indexed = refresh(index)) : refresh());
  obstacles.whyHopeless = (group, remedy, fixed) => {
    const obstacle = whyHopeless(group, remedy, fixed);
    if (obstacle === undefined || remedy !== 'preemption') return obstacle;
    // A search counts the victims of others as gone. They wake a task only with their eviction.
    if (holds.requests().some(({ victims }) => victims.some((task) => !task.deleting)))
      return obstacle;
    const [plan] = preemption.propose(group, []).plans;
    // A pass that has waited for a write sees later changes only in the next pass.
    if (plan !== undefined && indexed?.snapshot() === refresh().snapshot())
      fail(
        `${group.jobKey} sleeps on the obstacle ${obstacle}, but could get room on ${plan.agent.id}`,
      );
    return obstacle;
  };
}

function checkPlacement(controllers: ControllerSet, fail: Fail): void {
  const { obstacles } = controllers.preemption;
  const wake = obstacles.wake.bind(obstacles);
  let idle = new Map<string, number>();
  let checkedAt: string | undefined;
  const { scheduler, allocation, launcher } = controllers;
  const admittedCount = scheduler.admittedCount.bind(scheduler);
  // A gang for which a pass has found room is awake, even if the API server then fails.
  scheduler.admittedCount = (workload, ...rest) => {
    for (const { task } of workload.gang ? workload.pending : []) idle.delete(task.podName);
    return admittedCount(workload, ...rest);
  };
  obstacles.wake = (version) => {
    const names = scheduler.waiting().map(({ podName }) => podName);
    const offered = allocation.offers().map(({ agent }) => agent);
    const state = [version, launcher.assumed().length, ...offered, ...names].join();
    if (state !== checkedAt || idle.size > 0) {
      const fitting = dueTasks(controllers, obstacles.sources);
      idle = new Map(fitting.map(({ podName }) => [podName, (idle.get(podName) ?? 0) + 1]));
    }
    checkedAt = state;
    for (const [podName, passes] of idle)
      if (passes === MAX_IDLE_PASSES)
        fail(`${podName} has had room for ${passes} passes, but is not placed`);
    return wake(version);
  };
}

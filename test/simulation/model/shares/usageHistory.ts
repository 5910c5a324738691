import { pronounce } from '../../swarm/judges/judge.ts';
import type { Run } from '../../swarm/run.ts';
import { RESOURCES, sum } from '../facts/amounts.ts';
import { type Rest, readRest } from '../observed/restScene.ts';
import { leafOf, lineage, ROOT, type Scene, weightOf } from '../observed/scene.ts';
import { combinations } from './combinations.ts';
import { capacityOf, entitlements, used } from './entitlements.ts';

// Usage history, worked out from the lives of the Pods in a cluster without Pools.
// Source: docs/concepts/sharing.md.

/** A whole task is rounded, and the factors have moved on since it was reclaimed. */
const SLACK_CPUS = 1400;
const LOWEST_FACTOR = 1 / 16;

const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
const halfLifeMsOf = ({ roles }: Scene, path: string): number =>
  1000 * (roles.get(parentOf(path))?.policy.halfLifeSeconds ?? 0);

/** Returns the paths that have jobs, and whose level has a half-life. */
const remembered = (scene: Scene): readonly string[] =>
  [...new Set(scene.jobs.flatMap(({ role }) => lineage(role)))].filter(
    (path) => halfLifeMsOf(scene, path) > 0,
  );

/** Returns 2^(−used ÷ due), as if these paths had demand, and a parent had used its entitlement. */
function formulaFor({ facts, scene }: Rest, path: string, rivals: readonly string[]): number {
  const [parent, capacity] = [parentOf(path), capacityOf(scene)];
  const left = (atMs = facts.nowMs): number =>
    0.5 ** ((facts.nowMs - atMs) / halfLifeMsOf(scene, path));
  const averageOf = (branch: string): number => {
    const pods = facts.pods.filter(
      ({ role, placed }) => placed && role && lineage(role).includes(branch),
    );
    const shares = RESOURCES.filter((name) => capacity[name] > 0).map(
      (name) =>
        sum(
          pods,
          ({ amounts, placed, endedMs }) =>
            (amounts[name] ?? 0) * (left(endedMs) - left(placed?.atMs)),
        ) / capacity[name],
    );
    return Math.max(0, ...shares);
  };
  const part = averageOf(path) / (parent === ROOT ? 1 : averageOf(parent)) || 0;
  const siblings = [...new Set(rivals)].filter(
    (other) => other !== ROOT && parentOf(other) === parent,
  );
  const due = weightOf(scene, path) / sum(siblings, (other) => weightOf(scene, other));
  return Math.max(2 ** (-part / due), LOWEST_FACTOR);
}

/** The reference gives a role's own jobs the weight 1, so their factor divides their siblings' weights. */
function withFactors(scene: Scene, factors: ReadonlyMap<string, number>): Scene {
  const roles = Array.from(scene.roles, ([path, role]) => {
    const factor = (factors.get(path) ?? 1) / (factors.get(leafOf(parentOf(path))) ?? 1);
    return [path, { ...role, weight: role.weight * factor }] as const;
  });
  return { ...scene, roles: new Map(roles) };
}

/**
 * Returns the scene with each combination of extreme factors. A factor lies between the formula and 1.
 * The formula knows neither Pools nor Reservations, so with these a factor may have any value.
 */
export function withExtremeFactors(rest: Rest): readonly Scene[] {
  const { scene } = rest;
  const isKnown = scene.reservations.length + (rest.facts.pools.latest?.length ?? 0) === 0;
  const rivals = [...scene.roles.keys(), '*'].filter(Boolean).flatMap(lineage);
  const all = combinations(
    remembered(scene).map((path) => {
      const lowest = isKnown ? formulaFor(rest, path, rivals) : LOWEST_FACTOR;
      return [[path, 1] as const, [path, lowest] as const];
    }),
  );
  return all.map((factors) => withFactors(scene, new Map(factors)));
}

/**
 * Each role runs what the formula entitles it to, and its guarantee and limit hold exactly.
 * Assumes: all roles have had backlogs of one CPU a task for long enough to reclaim.
 */
export function judgeUsageHistory(run: Run): void {
  const rest = readRest(run, { awaitedParents: () => [] });
  const { scene } = rest;
  const paths = remembered(scene);
  const factors = new Map(paths.map((path) => [path, formulaFor(rest, path, paths)]));
  const { ofBranch } = entitlements(withFactors(scene, factors));
  for (const path of paths) {
    const [held, due = 0] = [used(scene, path).cpus, ofBranch('entitled', path).cpus];
    const { guarantees, limits } = scene.quotas.find(({ role }) => role === path) ?? {};
    const faults = [
      held < (guarantees?.cpus ?? 0) && 'past use cuts a guarantee',
      held > (limits?.cpus ?? Infinity) && 'past use lifts a limit',
      held < due - SLACK_CPUS && 'a role gets less than past use gives it',
    ];
    pronounce(run, 'past use', 'due', {
      subject: `${path} holds ${held} of ${due} millicores`,
      fault: faults.find(Boolean),
    });
  }
}

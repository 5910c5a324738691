import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isActive, isGated, isRunning } from '../guests/guestFacts.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { TOPOLOGY } from '../model/changes.ts';
import { isTerminal, podKey, requestsOf, roleOf } from '../podFacts.ts';
import { livePods } from '../training/moveFixtures.ts';

export const WEB = 'eng/web';
export const SIBLING = 'eng/api';
export const PRODUCTION = { tier: 'production' } as const;

/** The Quotas that can limit the production tasks of `WEB`. */
const QUOTAS = {
  role: (limits: object) => ({ role: WEB, limits }),
  tier: (limits: object) => ({ role: WEB, tierLimits: [{ ...PRODUCTION, limits }] }),
  pool: (limits: object) => ({ role: WEB, pools: [{ name: 'main', limits }] }),
  parent: (limits: object) => ({ role: 'eng', limits }),
} as const;
export type LimitKind = keyof typeof QUOTAS;

export function setLimit(world: GuestWorld, kind: LimitKind, cpus: number): void {
  const spec = QUOTAS[kind]({ cpus });
  world.quota(spec.role, spec);
}

/** Starts a cluster with one limit. The role `batch` has none. A pool contains all nodes. */
export async function startWithLimit(
  kind: LimitKind,
  cpus: number,
  plan: Parameters<typeof GuestWorld.start>[0],
): Promise<GuestWorld> {
  const roles = { eng: {}, [WEB]: {}, batch: {}, ...(kind === 'parent' && { [SIBLING]: {} }) };
  const world = new GuestWorld({ ...plan, roles });
  const spec = { selector: { [TOPOLOGY.zone]: 'a' } };
  if (kind === 'pool') world.apply({ kind: 'create', of: 'pool', name: 'main', spec });
  setLimit(world, kind, cpus);
  world.startOperator();
  await world.pass(1);
  return world;
}

export const setCpus = (world: GuestWorld, name: string, cpus: number): void =>
  world.editService(name, { template: { resources: { cpus } } });

const totalCpus = (pods: readonly Pod[]): number =>
  pods.reduce((sum, pod) => sum + requestsOf(pod).cpuMillis / 1000, 0);

/** Returns the CPUs of the Pods of a job or an owner that run and are not stopping. */
export const runningCpus = ({ api }: GuestWorld, app: string): number =>
  totalCpus(livePods(api, app).filter(isRunning));

export const untilCpus = (world: GuestWorld, app: string, cpus: number): Promise<void> =>
  world.until(() => runningCpus(world, app) === cpus, 60);

export const isStopping = ({ api }: GuestWorld, app: string): boolean =>
  livePods(api, app).some(({ metadata }) => metadata.deletionTimestamp !== undefined);

/** Waits until a Pod of any of these jobs or owners is stopping. */
export const untilStopping = (world: GuestWorld, ...apps: readonly string[]): Promise<void> =>
  world.until(() => apps.some((app) => isStopping(world, app)), 60);

/** A guest has no role label, and its namespace is named after its role. */
const isInEng = (pod: Pod): boolean => (roleOf(pod) || podKey(pod)).startsWith('eng');

/** Returns the CPUs of the live Pods of `eng` and its sub-roles that are past the gate. */
export const usedCpus = ({ pods }: GuestWorld): number =>
  totalCpus(pods.filter((pod) => isInEng(pod) && !isTerminal(pod) && !isGated(pod)));

/** Records the maximum of `usedCpus` from now on, and the label `app` of each Pod that is stopped. */
export function watchPods(world: GuestWorld) {
  const seen = { peakCpus: usedCpus(world), stopped: [] as string[] };
  world.api.onCommit(({ ref, change }) => {
    if (ref.plural !== PODS.plural) return;
    seen.peakCpus = Math.max(seen.peakCpus, usedCpus(world));
    const [before, after] = [change.previous as Pod | undefined, change.object as Pod];
    if (before !== undefined && isActive(before) && !isGated(before) && !isActive(after))
      seen.stopped.push(after.metadata.labels?.['app'] ?? 'framework');
  });
  return seen;
}

/** Waits until an operator leads, after the former leader was killed. */
export const untilLeader = (world: GuestWorld): Promise<void> =>
  world.until(() => {
    try {
      return world.leader.operator.hub() !== undefined;
    } catch {
      return false;
    }
  }, 20);

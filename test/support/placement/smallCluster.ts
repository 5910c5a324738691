import { rolePath } from '../../../common/model/ids.ts';
import { DEFAULT_POOL, POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { AllocatorAgent } from '../../../operator/src/allocator/types.ts';
import { readPlacement } from '../../../operator/src/placement/podRules/placementOf.ts';
import { agentWith, runningTask, type TaskSetting } from '../preemptionState.ts';

type Labels = Readonly<Record<string, string>>;

/** An agent of whole CPUs. */
export const cpuAgent = (
  id: string,
  cpus: number,
  labels: Labels = {},
  more: Partial<AllocatorAgent> = {},
): AllocatorAgent =>
  agentWith(id, { cpus: cpus * 1000 }, { attributes: { hostname: id, ...labels }, ...more });

export const poolAgent = (id: string, cpus: number, name: string, order = 0): AllocatorAgent =>
  cpuAgent(id, cpus, { [POOL_ATTRIBUTE]: name }, { pool: { ...DEFAULT_POOL, name, order } });

/** An agent of which some CPUs are reserved for a role. */
export function reservedAgent(
  id: string,
  cpus: number,
  reserved: number,
  role = 'web',
  labels: Labels = {},
): AllocatorAgent {
  const reservation = {
    reservationId: `r-${id}`,
    role: rolePath(role),
    resources: { cpus: reserved * 1000 },
  };
  return cpuAgent(id, cpus, labels, {
    reservations: [reservation] as unknown as AllocatorAgent['reservations'],
  });
}

export const cpuTask = (name: string, cpus: number, agent: string, more: TaskSetting = {}) =>
  runningTask(name, { cpus: cpus * 1000 }, { agent, ...more });

/** The rules of a waiting group whose Pods have the label `app=vip`. */
export const withRules = (spec: Partial<Pod['spec']>) => ({
  placement: readPlacement({ metadata: { labels: { app: 'vip' } }, spec }, 'apps'),
});

const termFor = (app: string, topologyKey: string) => ({
  topologyKey,
  labelSelector: { matchLabels: { app } },
});

export const nearTo = (app: string, key: string) =>
  withRules({
    affinity: {
      podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [termFor(app, key)] },
    },
  });

export const awayFrom = (app: string, key: string) =>
  withRules({
    affinity: {
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [termFor(app, key)] },
    },
  });

export const spreadOver = (key: string) =>
  withRules({
    topologySpreadConstraints: [
      { ...termFor('vip', key), maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' },
    ],
  });

export const preferring = (key: string, value: string) =>
  withRules({
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          {
            weight: 1,
            preference: { matchExpressions: [{ key, operator: 'In', values: [value] }] },
          },
        ],
      },
    },
  });

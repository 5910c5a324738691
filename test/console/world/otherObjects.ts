import { formatResources } from '../../../common/schema/quantity.ts';
import { type Agent, GIB, MINUTE, type Role, type World } from './types.ts';

type Fields = { readonly [field: string]: unknown };

const object = (kind: string, name: string, spec: Fields, status: Fields, namespace?: string) => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind,
  metadata: {
    name,
    ...(namespace && { namespace }),
    uid: `uid-${name}`,
    generation: 3,
    resourceVersion: '51',
  },
  spec,
  status,
});

export const roleObject = (role: Role): Fields =>
  object('Role', role.role.replaceAll('/', '-'), { path: role.role, weight: role.weight }, {});

export const quotaObject = (role: Role): Fields =>
  object(
    'Quota',
    role.role.replaceAll('/', '-'),
    {
      role: role.role,
      limits: formatResources(role.limit),
      guarantees: formatResources(role.guaranteed),
    },
    { consumed: formatResources(role.consumed) },
  );

const GPU = { kind: 'gpu', vendor: 'NVIDIA', vendorId: '10de', deviceId: '2330', address: '' };

export function agentObject(world: World, agent: Agent): Fields {
  const isOpen = agent.closed === undefined;
  const since = new Date(world.madeMs - 4_000 * MINUTE).toISOString();
  const threads = (agent.capacity['cpus'] ?? 0) / 1_000;
  return object(
    'Agent',
    agent.agent,
    {},
    {
      revocablePublished: { cpus: '4' },
      agentHeartbeat: new Date(world.madeMs - 8_000).toISOString(),
      conditions: [
        {
          type: 'Ready',
          status: isOpen ? 'True' : 'False',
          reason: agent.closed ?? 'Ready',
          message: isOpen ? 'it takes tasks' : 'it takes no new tasks',
          lastTransitionTime: since,
        },
      ],
      hardware: {
        hash: 'x',
        cpu: {
          model: 'AMD EPYC 9354',
          sockets: 2,
          cores: threads / 2,
          threads,
          caches: [],
          flags: [],
        },
        kernel: { release: '6.12.9', psi: true },
        disks: [{ name: 'nvme0n1', sizeBytes: 1_800 * GIB, rotational: false }],
        nics: [{ name: 'eth0', speedMbps: 25_000, numaNode: 0 }],
        pciDevices:
          'gpus' in agent.capacity
            ? Array.from({ length: 8 }, (_, index) => ({ ...GPU, numaNode: index % 2 }))
            : [],
        numaNodes: [0, 1].map((id) => ({
          id,
          cpus: id === 0 ? `0-${threads / 2 - 1}` : `${threads / 2}-${threads - 1}`,
          totalBytes: (agent.capacity['mem'] ?? 0) / 2,
          hugePages: [],
          distances: id === 0 ? [10, 21] : [21, 10],
        })),
      },
    },
  );
}

export function frameworkObjects(world: World): readonly Fields[] {
  return [...world.frameworks.values()].flatMap((row) =>
    row.object === undefined
      ? []
      : [
          object(
            'Framework',
            row.object,
            {
              frameworkName: row.name,
              roles: row.roles,
              webuiUrl: `https://${row.name}.example.com`,
              failoverTimeoutSeconds: 3_600,
            },
            {
              connected: row.connected,
              subscribedAt: new Date(world.madeMs - 900 * MINUTE).toISOString(),
              ...(row.connected
                ? {}
                : { disconnectedAt: new Date(world.madeMs - 12 * MINUTE).toISOString() }),
              offers: row.offers,
              tasks: { TASK_RUNNING: row.tasks, TASK_STAGING: 2, TASK_FAILED: 1 },
            },
            row.namespace,
          ),
        ],
  );
}

export function windowObjects(world: World): readonly Fields[] {
  if (world.agents.size === 0) return [];
  const drained = [...world.agents.values()].filter(({ closed }) => closed === 'InMaintenance');
  const window = (
    name: string,
    fromMinutes: number,
    hours: number,
    phase: string,
    more: Fields = {},
  ) =>
    object(
      'MaintenanceWindow',
      name,
      {
        agents: drained.map(({ agent }) => agent),
        start: new Date(world.madeMs + fromMinutes * MINUTE).toISOString(),
        durationSeconds: hours * 3_600,
        mode: 'Drain',
      },
      { phase, ...more },
    );
  return [
    window('rack-22-switch', -70, 4, 'Active', {
      agents: drained.map(({ agent }, index) => ({
        name: agent,
        state: index % 5 === 4 ? 'Draining' : 'Drained',
        tasksLeft: index % 5 === 4 ? 3 : 0,
      })),
      conditions: [
        {
          type: 'Ready',
          status: 'False',
          reason: 'WaitingForJobs',
          message: 'pay/order-gateway is at its sla.minAvailable; it is waited for',
        },
      ],
    }),
    window('kernel-update', 22 * 60, 6, 'Scheduled'),
    window('disks-r4', -2_000, 3, 'Done'),
  ];
}

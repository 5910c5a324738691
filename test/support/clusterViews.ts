import type {
  ClusterView,
  ViewedFramework,
  ViewedTask,
} from '../../operator/src/mesosAdmin/state/types.ts';

const GIB = 2 ** 30;

export const viewedTask = (id: string, more: Partial<ViewedTask> = {}): ViewedTask => ({
  podUid: `uid-${id}`,
  podName: id,
  namespace: 'apps',
  container: 'task',
  labels: [{ key: 'team', value: 'a' }],
  discovery: undefined,
  id,
  name: `name of ${id}`,
  framework: 'fw-1',
  executor: undefined,
  agent: 'node-1',
  role: 'eng/web',
  reserved: {},
  volumes: [],
  resources: { cpus: 500, mem: GIB },
  revocable: {},
  state: 'TASK_RUNNING',
  message: 'running',
  statuses: [{ state: 'TASK_RUNNING', atMs: 5_000 }],
  image: 'app:1',
  podIp: '10.1.2.3',
  containerId: `container of ${id}`,
  ports: [
    { begin: 31000, end: 31001 },
    { begin: 31005, end: 31005 },
  ],
  ...more,
});

export const viewedFramework = (
  id: string,
  more: Partial<ViewedFramework> = {},
): ViewedFramework => ({
  id,
  name: `name of ${id}`,
  user: 'root',
  hostname: 'sched.test',
  webuiUrl: 'http://sched.test/',
  namespace: 'apps',
  objectName: id,
  principal: 'alice',
  roles: ['eng/web'],
  capabilities: ['MULTI_ROLE'],
  failoverTimeoutMs: 90_000,
  connected: true,
  completed: false,
  registeredMs: 1_500,
  reregisteredMs: undefined,
  unregisteredMs: undefined,
  allocated: { resources: { cpus: 500, mem: GIB }, revocable: {} },
  offered: { resources: { cpus: 250 }, revocable: { cpus: 100 } },
  offers: [
    {
      id: '1-7',
      agent: 'node-1',
      role: 'eng/web',
      resources: { cpus: 250 },
      revocable: { cpus: 100 },
      reserved: {},
    },
  ],
  counts: { sent: 4, accepted: 2, declined: 1, rescinded: 0 },
  ...more,
});

export const viewOf = (...tasks: ViewedTask[]): ClusterView => ({
  agents: [],
  frameworks: [],
  tasks,
  roles: [],
  windows: [],
  inverseAnswers: [],
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Asked } from './asking.ts';
import type { Release } from './release.ts';

// Every path of the released programs, requested in this order. Names are those of the stored
// objects.

export const NODE = 'mezzo-node-1';
/** The framework that was connected when the objects were stored. */
const FRAMEWORK = 'mezzo-1-0000';

/** The task of that framework. */
export interface StoredTask {
  readonly id: string;
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
}

export const TASKS: Readonly<Record<Release, StoredTask>> = {
  '2b77a2c': {
    id: 'tick-tock.tock-1.99a6b7bb-5362-448b-b669-5454ce13c56e',
    namespace: 'default',
    pod: 'tick-tock-tock-1-99a6b7bb-5362-448b-b669-5454ce13c-thkwvqd55zb4',
    uid: 'b85c5f83-4512-4f73-9d58-6d0bb0209927',
  },
  d61e1363: {
    id: 'tock-1798274382382',
    namespace: 'default',
    pod: 'tock-1798274382382-yw4deqwhaumn',
    uid: '9b026e58-6e69-4ab0-8b8d-41f1ac9fb159',
  },
  '8c42a8d9': {
    id: 'keeper-1',
    namespace: 'default',
    pod: 'keeper-1-k447loae57yt',
    uid: '7cfe07e6-2055-47d6-87ff-22f28ca53d60',
  },
  '12068233': {
    id: 'keep-1',
    namespace: 'fw',
    pod: 'keep-1-2kcnl6n3cp2h',
    uid: '8cbc325a-1f20-49a2-a76a-1a0391f7c0a4',
  },
  '11a7ca72d': {
    id: 'keep-1',
    namespace: 'fw',
    pod: 'keep-1-2kcnl6n3cp2h',
    uid: '7f5e0b7a-b372-400d-be0a-acaa056deefd',
  },
};

const gets = (...paths: readonly string[]): readonly Asked[] =>
  paths.map((path) => ({ method: 'GET', path }));

const post = (path: string, body: object | string): Asked => ({ method: 'POST', path, body });

const form = (fields: { readonly [name: string]: string | object }): string =>
  Object.entries(fields)
    .map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)])
    .map((pair) => pair.map(encodeURIComponent).join('='))
    .join('&');

const READ_CALLS = (
  'GET_HEALTH GET_FLAGS GET_VERSION GET_METRICS GET_LOGGING_LEVEL GET_STATE GET_AGENTS GET_FRAMEWORKS ' +
  'GET_EXECUTORS GET_OPERATIONS GET_TASKS GET_ROLES GET_WEIGHTS GET_MASTER GET_MAINTENANCE_STATUS ' +
  'GET_MAINTENANCE_SCHEDULE GET_QUOTA'
).split(' ');

const DISK = {
  name: 'disk',
  type: 'SCALAR',
  scalar: { value: 100 },
  role: 'research',
  reservation: { principal: 'local' },
};
const VOLUME = {
  ...DISK,
  disk: {
    persistence: { id: 'data', principal: 'local' },
    volume: { container_path: 'data', mode: 'RW' },
  },
};
const MACHINES = [{ hostname: NODE }];
/** Far enough away to stop nothing. */
const IN_2036 = { start: { nanoseconds: Date.UTC(2036, 0) * 1e6 } };

/** What a Mesos master serves, each path also under `/master`. */
export const MASTER_READS: readonly Asked[] = [
  ...gets('/health', '/version', '/redirect', '/flags', '/state', '/state-summary', '/frameworks'),
  ...gets('/slaves', '/agents', '/tasks', '/roles', '/weights', '/quota', '/metrics/snapshot'),
  ...gets('/maintenance/schedule', '/maintenance/status'),
  ...READ_CALLS.map((type) => post('/api/v1', { type })),
  { ...post('/api/v1', { type: 'SUBSCRIBE' }), streams: true },
];

/** What it does, in an order in which each may: on the same paths. */
export const MASTER_WRITES: readonly Asked[] = [
  post('/reserve', form({ slaveId: NODE, resources: [DISK] })),
  post('/create-volumes', form({ slaveId: NODE, volumes: [VOLUME] })),
  post('/destroy-volumes', form({ slaveId: NODE, volumes: [VOLUME] })),
  post('/unreserve', form({ slaveId: NODE, resources: [DISK] })),
  { method: 'PUT', path: '/weights', body: [{ role: 'research', weight: 2 }] },
  post('/quota', {
    role: 'new',
    guarantee: [{ ...DISK, role: undefined, reservation: undefined }],
  }),
  { method: 'DELETE', path: '/quota/new' },
  post('/maintenance/schedule', { windows: [{ machine_ids: MACHINES, unavailability: IN_2036 }] }),
  post('/machine/down', MACHINES),
  post('/machine/up', MACHINES),
  post('/teardown', form({ frameworkId: 'nobody' })),
];

/** A stored framework subscribes again with its id. */
export const resubscription = (
  id: string,
  info: object,
  suppressed?: readonly string[],
): Asked => ({
  ...post('/api/v1/scheduler', {
    type: 'SUBSCRIBE',
    framework_id: { value: id },
    subscribe: {
      framework_info: { id: { value: id }, user: 'nobody', failover_timeout: 604_800, ...info },
      suppressed_roles: suppressed,
    },
  }),
  streams: true,
});

/** The framework that was connected subscribes again. */
export const RETURNS: Readonly<Record<Release, Asked>> = {
  '2b77a2c': resubscription(FRAMEWORK, { name: 'tick-tock' }),
  d61e1363: resubscription(FRAMEWORK, { name: 'tick-tock' }),
  '8c42a8d9': resubscription(FRAMEWORK, { name: 'keeper', role: 'eng/batch' }),
  '12068233': resubscription(FRAMEWORK, { name: 'keeper', role: 'batch' }),
  '11a7ca72d': resubscription(FRAMEWORK, { name: 'keeper', role: 'batch' }),
};

/** What only the operator serves. */
export const VIEW_REQUESTS: readonly Asked[] = gets(
  '/livez',
  '/readyz',
  '/metrics',
  '/api/roles',
  '/api/jobs',
  '/api/agents',
  '/api/tasks',
);

/** A node agent's report of the usage of one Pod. */
export const usageReport = (node: string, uid: string, atMs: number): Asked =>
  post('/agent/v1/report', {
    node,
    atMs,
    nodeUsage: { cpuMillis: 1, memoryBytes: 1 },
    pods: [{ uid, cpuMillis: 50, memoryBytes: 1_048_576 }],
  });

/** What the agents ask the operator: while a release is rolled out, those of the former one still do. */
export const relayRequests = (task: StoredTask, nowMs: number): readonly Asked[] => [
  usageReport(NODE, task.uid, nowMs),
  post('/agent/v1/view', { node: NODE, authorization: 'Bearer local' }),
  post('/agent/v1/executor-calls', { node: NODE, peer: '10.0.0.1', call: { type: 'SUBSCRIBE' } }),
  {
    ...post('/agent/v1/executors', { node: NODE, endpoint: 'executors.test:1', executors: [] }),
    streams: true,
  },
];

/** What an agent serves about itself. */
export const NODE_REQUESTS: readonly Asked[] = gets('/healthz', '/usage', '/metrics');

/** Where executors are served, also under `/slave(1)`. */
export const executorRequests = (task: StoredTask): readonly Asked[] => [
  post('/api/v1/executor', {
    type: 'SUBSCRIBE',
    framework_id: { value: FRAMEWORK },
    executor_id: { value: task.id },
    subscribe: {},
  }),
];

/** What an agent serves as a Mesos agent does, each path also under `/slave(1)`. */
export function agentRequests({ id, uid }: StoredTask): readonly Asked[] {
  const directory = `/var/lib/mesos/slaves/${NODE}/frameworks/${FRAMEWORK}/executors/${id}/runs/${uid}`;
  return gets(
    '/health',
    '/state',
    '/monitor/statistics',
    '/metrics/snapshot',
    '/files/debug',
    `/files/browse?path=${directory}`,
    `/files/read?path=${directory}/stdout&offset=0`,
    `/files/download?path=${directory}/stdout`,
  );
}

/** Routes of the operator since d61e1363. */
export const laterRequests = ({ namespace, pod, uid }: StoredTask): readonly Asked[] => [
  ...gets('/api/health', '/api/journal?limit=300', `/api/why-no-offers?framework=${FRAMEWORK}`),
  ...gets(`/api/usage?pod=${uid}`),
  { method: 'GET', path: `/api/usage?task=${namespace}/${pod}`, variant: 'of tasks' },
];

/** A job of which one instance fits. */
const IMAGINED_JOB = readFileSync(join(import.meta.dirname, 'inputs', 'job.json'), 'utf8');

/** Routes since d61e1363 that answer only while the clock advances. */
export const TIMED_REQUESTS: readonly Asked[] = [
  post('/api/what-if', JSON.parse(IMAGINED_JOB) as object),
  { method: 'GET', path: '/console/feed', streams: true },
];

/** The request of an actuator to the operator, since d61e1363. */
export const LENDING_REQUEST: Asked = post('/agent/v1/lending', { node: NODE, isLimiting: false });

/** Requests of operators to `operator journal serve`, since d61e1363. */
export const JOURNAL_REQUESTS: readonly Asked[] = [
  ...gets('/livez'),
  ...[
    { method: 'read', query: { kind: 'task', limit: 100 } },
    { method: 'append', entries: [{ id: 'incomplete' }] },
    { method: 'prune', beforeMs: 0, limit: 1 },
  ].map((call) => ({ ...post('/journal/v1', call), variant: call.method })),
];

/** The route of the operator since 8c42a8d9. It answers only while the clock advances. */
export const RECLAIM_REQUEST: Asked = post('/api/what-if/reclaim', { reclaim: 'FairShare' });

/** The route of the operator since 12068233. It answers only while the clock advances. */
export const ADMIT_REQUEST: Asked = post('/api/what-if/admit', { namespace: 'legacy' });

/** The route of the operator since 11a7ca72d. */
export const PAST_USE_REQUEST: Asked = { method: 'GET', path: '/api/past-use' };

/** The request of the API server to the operator's webhook, since 8c42a8d9. */
export const GATE_REQUEST: Asked = post('/gate', {
  apiVersion: 'admission.k8s.io/v1',
  kind: 'AdmissionReview',
  request: {
    uid: 'review',
    namespace: 'data',
    operation: 'CREATE',
    object: { metadata: { name: 'new' }, spec: { containers: [{ name: 'c', image: 'i' }] } },
  },
});

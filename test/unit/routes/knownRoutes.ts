import type { Asked } from '../../compat/requests.ts';

/**
 * Names of objects in the hidden namespace. The test's restricted callers may not list objects
 * there.
 */
export interface HiddenNames {
  /** `namespace/name` of a Pod of a job. */
  readonly task: string;
  readonly uid: string;
  readonly framework: string;
}

/** One request to a route. */
export interface Probe {
  /** Default: the path of the route. */
  readonly path?: string;
  readonly body?: Asked['body'];
  /** Set if the reply is a stream. The stream is read until this text appears. */
  readonly until?: string;
  /**
   * Set if an administrator sees hidden names here, which shows that the probe can detect a leak.
   */
  readonly reveals?: true;
  /** Set if a 200 response to a restricted caller must be marked as partial. */
  readonly partial?: true;
  /** The only status that restricted callers may get. */
  readonly status?: number;
}

/** The probes of each route, by `METHOD /path`. */
export type KnownRoutes = { readonly [route: string]: readonly Probe[] };

const FILTERED = { reveals: true, partial: true } as const;
const PLAIN: readonly Probe[] = [{}];
const NODE = 'node-1';

const workload = (role: string, namespace = 'shop'): Probe['body'] => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: 'big',
    namespace,
    labels: { 'mezzo.dev/role': role, 'mezzo.dev/tier': 'production' },
  },
  spec: { containers: [{ name: 'app', resources: { requests: { cpu: '3' } } }] },
});

const whatIf = (spec: object, namespace = 'shop'): Probe['body'] => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name: 'big', namespace },
  spec: { ...spec, template: { image: 'app:1', resources: { cpus: '3', mem: '64Mi' } } },
});

/**
 * Returns the probes for the Mesos routes. `calls` lists the operator API's read calls. Each route
 * is also served under `/master`.
 */
export function mesosRoutes({ framework }: HiddenNames, calls: readonly string[]): KnownRoutes {
  const disk = { name: 'disk', type: 'SCALAR', scalar: { value: 1 }, role: 'sales' };
  const reserved = { ...disk, reservation: {} };
  const volume = { persistence: { id: 'v' }, volume: { container_path: 'v', mode: 'RW' } };
  const resources = `slaveId=${NODE}&resources=${JSON.stringify([reserved])}`;
  const volumes = `slaveId=${NODE}&volumes=${JSON.stringify([{ ...reserved, disk: volume }])}`;
  const machines = [{ hostname: NODE }];
  const window = { machine_ids: machines, unavailability: { start: { nanoseconds: 4e18 } } };
  const id = { value: framework };
  const revealing = ['GET_STATE', 'GET_TASKS', 'GET_FRAMEWORKS', 'GET_ROLES'];
  return {
    'GET /health': PLAIN,
    'GET /version': PLAIN,
    'GET /redirect': PLAIN,
    'GET /flags': [{ status: 403 }],
    'GET /state': [FILTERED],
    'GET /state-summary': [{ partial: true }],
    'GET /frameworks': [FILTERED],
    'GET /slaves': [{ partial: true }],
    'GET /agents': [{ partial: true }],
    'GET /tasks': [FILTERED],
    'GET /roles': [FILTERED],
    'GET /weights': [{ partial: true }],
    'GET /quota': [{ partial: true }],
    'GET /maintenance/schedule': [{ partial: true }],
    'GET /maintenance/status': [{ partial: true }],
    'GET /metrics/snapshot': [FILTERED],
    'ALL /api/v1': [
      ...calls.map((type) => ({ body: { type }, ...(revealing.includes(type) ? FILTERED : {}) })),
      { body: { type: 'SUBSCRIBE' }, until: 'HEARTBEAT', ...FILTERED },
      { body: { type: 'TEARDOWN', teardown: { framework_id: id } }, status: 403 },
    ],
    'POST /api/v1/scheduler': [
      { framework_id: id, subscribe: { framework_info: { id, user: 'root', name: 'other' } } },
      { subscribe: { framework_info: { user: 'root', name: 'other', role: 'finance' } } },
    ].map((call) => ({ body: { type: 'SUBSCRIBE', ...call }, until: 'ERROR' })),
    'POST /reserve': [{ body: resources }],
    'POST /unreserve': [{ body: resources }],
    'POST /create-volumes': [{ body: volumes }],
    'POST /destroy-volumes': [{ body: volumes }],
    'PUT /weights': [{ body: [{ role: 'sales', weight: 2 }], status: 403 }],
    'POST /quota': [{ body: { role: 'sales', guarantee: [] } }],
    'DELETE /quota/*role': [{ path: '/quota/sales' }],
    'POST /maintenance/schedule': [{ body: { windows: [window] }, status: 403 }],
    'POST /machine/down': [{ body: machines }],
    'POST /machine/up': [{ body: machines }],
    'POST /teardown': [{ body: `frameworkId=${framework}`, status: 403 }],
  };
}

export function operatorRoutes({ task, uid, framework }: HiddenNames): KnownRoutes {
  const forAgents: readonly Probe[] = [{ body: { node: NODE }, status: 403 }];
  return {
    'GET /livez': PLAIN,
    'GET /readyz': PLAIN,
    'GET /metrics': [{ reveals: true, status: 403 }],
    'GET /api/health': PLAIN,
    'GET /api/past-use': [{ path: '/api/past-use?role=finance' }],
    'GET /api/roles': [FILTERED],
    'GET /api/agents': [{ partial: true }],
    'GET /api/jobs': [FILTERED, { path: '/api/jobs?namespace=payroll', ...FILTERED }],
    'GET /api/tasks': [FILTERED, { path: '/api/tasks?namespace=payroll', ...FILTERED }],
    'GET /api/usage': [
      { path: `/api/usage?task=${task}`, ...FILTERED },
      { path: `/api/usage?pod=${uid}`, ...FILTERED },
    ],
    'GET /api/usage-report': ['role', 'namespace', 'job', 'pool'].map((by) => ({
      path: `/api/usage-report?by=${by}&from=2020-01-01T00:00:00Z&to=2999-01-01T00:00:00Z`,
      ...FILTERED,
    })),
    'GET /api/journal': [
      FILTERED,
      // The cursor for the next page is derived from a hidden entry.
      { path: '/api/journal?kind=cron&limit=1', ...FILTERED },
    ],
    'POST /api/what-if/admit': [{ body: { namespace: 'payroll' }, status: 403 }],
    'POST /api/what-if/manifest': [
      { body: { workloads: [workload('sales'), workload('sales', 'empty')] }, ...FILTERED },
      { body: { workloads: [workload('finance')] }, reveals: true },
    ],
    'POST /api/what-if': [
      { body: whatIf({ role: 'sales', tier: 'production' }), ...FILTERED },
      // A service account may ask about its own namespace without any permission.
      { body: whatIf({ role: 'sales', tier: 'production' }, 'empty'), ...FILTERED },
      { body: whatIf({ role: 'finance' }), reveals: true },
    ],
    'GET /api/why': ['ServiceJob', 'AdhocJob', 'Pod'].map((kind) => ({
      path: `/api/why?kind=${kind}&namespace=payroll&name=any`,
      status: 403,
    })),
    'GET /api/why-no-offers': [{ path: `/api/why-no-offers?framework=${framework}`, status: 403 }],
    'HEAD /console/feed': [{ status: 405 }],
    'GET /console/feed': [{ until: '"position"', ...FILTERED }],
    'POST /agent/v1/report': forAgents,
    'POST /agent/v1/lending': forAgents,
    'POST /agent/v1/view': forAgents,
    'POST /agent/v1/executors': forAgents,
    'POST /agent/v1/executor-calls': forAgents,
  };
}

/** Routes of the console outside its API. */
export const PAGE_ROUTES: KnownRoutes = {
  'GET /livez': PLAIN,
  'GET /readyz': PLAIN,
  'GET /': PLAIN,
  'GET /console': [{ path: '/console/' }],
};

/** Routes below `/console/api`. */
export function consoleRoutes({ task, uid, framework }: HiddenNames): KnownRoutes {
  return {
    'GET /session': PLAIN,
    'POST /session': [{ body: { token: 'nobody' } }],
    'DELETE /session': PLAIN,
    'GET /about': PLAIN,
    'GET /snapshot': [{ path: '/snapshot?of=roles,jobs,agents,frameworks,offers', ...FILTERED }],
    // console.test.ts checks the later events in this stream.
    'GET /live': [{ path: '/live?of=jobs,tasks', until: 'event: ' }],
    'GET /tasks': [FILTERED],
    'GET /overview': [FILTERED],
    'GET /activity': [FILTERED, { path: '/activity?kind=cron&limit=1', ...FILTERED }],
    'GET /history': [{ path: '/history?of=job:ServiceJob/payroll/salaries', status: 404 }],
    'GET /logs': [{ path: `/logs?pod=${task}`, until: 'refused' }],
    'GET /task/:namespace/:pod': [{ path: `/task/${task}`, reveals: true, status: 404 }],
    'GET /task-usage': [{ path: `/task-usage?task=${task}`, ...FILTERED }],
    'GET /usage': [{ path: `/usage?pod=${uid}`, ...FILTERED }],
    'GET /waste': [{ path: '/waste?days=1', partial: true }],
    'GET /past-use': [{ path: '/past-use?role=finance', status: 404 }],
    'GET /why-no-offers': [{ path: `/why-no-offers?framework=${framework}`, status: 404 }],
    'POST /what-if': [
      { body: whatIf({ role: 'sales', tier: 'production' }), reveals: true },
      { body: whatIf({ role: 'finance' }) },
      { body: whatIf({ role: 'finance' }, 'payroll'), status: 403 },
    ],
    'POST /exec': [{ body: { pod: task, command: 'true' }, status: 403 }],
    'GET /files': [{ path: `/files?pod=${task}`, status: 403 }],
    'GET /download': [{ path: `/download?pod=${task}&path=data`, status: 403 }],
    'GET /process-usage': [{ path: `/process-usage?pod=${task}`, status: 403 }],
    'ALL /kube/*path': [
      {
        path: `/kube/api/v1/namespaces/${task.replace('/', '/pods/')}`,
        reveals: true,
        status: 403,
      },
    ],
  };
}

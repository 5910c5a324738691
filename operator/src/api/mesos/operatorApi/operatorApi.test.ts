import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { AccessQuestion } from '../../../../../common/access/accessReview.ts';
import { frameworkId } from '../../../../../common/model/ids.ts';
import type { AccessVerdict } from '../../../../../common/ports/access.ts';
import type { KubeObject, ResourceRef } from '../../../../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import {
  OPERATOR_CALL_CODEC,
  OPERATOR_EVENT_CODEC,
  OPERATOR_REPLY_CODEC,
} from '../../../../../common/schema/mesos/operatorCodec.ts';
import {
  AGENTS,
  API_VERSION,
  FRAMEWORKS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  ROLES,
} from '../../../../../common/schema/mezzoKinds.ts';
import { ApiHarness, type RawStream, until } from '../../../../../test/support/apiHarness.ts';
import { clusterOf, viewerOf } from '../../../../../test/support/clusterOf.ts';
import { launchOf, silentLog, taskInfo } from '../../../../../test/support/frameworkHarness.ts';
import { nodeOf, RUNNING, taskPod } from '../../../../../test/support/operatorWorld.ts';
import { departedTasks } from '../../../mesosAdmin/state/departedTasks.ts';
import type { ClusterListener, ClusterView, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { Cache } from '../../../runtime/cache.ts';

let api: ApiHarness;
let rights: (question: AccessQuestion, who: string) => boolean;
let reviewed: (who: string) => Promise<void> | undefined;
let changed: ClusterListener;
let watching = 0;
let synthetic: ClusterView | undefined;

beforeEach(async () => {
  rights = () => true;
  reviewed = () => undefined;
  watching = 0;
  synthetic = undefined;
  changed = () => undefined;
  api = await start();
});
afterEach(async () => api.stop());

async function start(limits: object = {}): Promise<ApiHarness> {
  const first = await ApiHarness.start();
  const options = first.operatorApi;
  await first.stop();
  const may = async (who: { name: string }, question: AccessQuestion): Promise<AccessVerdict> => {
    await new Promise((resolve) => setImmediate(resolve));
    await reviewed(who.name);
    return rights(question, who.name)
      ? { kind: 'allowed' }
      : { kind: 'denied', missing: JSON.stringify(question) };
  };
  let harness: ApiHarness | undefined;
  const world = (): ApiHarness['world'] => {
    if (harness === undefined) throw new Error('not started');
    return harness.world;
  };
  const bound = (name: string | symbol): unknown => {
    const method: unknown = Reflect.get(world().kube, name);
    return typeof method === 'function' ? method.bind(world().kube) : method;
  };
  const kube = new Proxy({}, { get: (_none, name) => bound(name) });
  harness = await ApiHarness.start({
    limits,
    operatorApi: {
      ...options,
      kube: kube as never,
      access: { may },
      cluster: viewerOf(() => synthetic ?? clusterOf(world())),
      onChange: (listener) => {
        watching += 1;
        changed = listener;
        return () => {
          watching -= 1;
        };
      },
    },
  });
  harness.world.api.create(NODES, nodeOf('big', { cpu: '8', memory: '16Gi' }));
  return harness;
}

async function send(call: object, headers: { readonly [name: string]: string } = {}) {
  const response = await api.post(call, headers, '/api/v1');
  const text = await response.text();
  return { status: response.status, body: text === '' ? undefined : (JSON.parse(text) as unknown) };
}

const messageOf = ({ body }: { body: unknown }): string =>
  (body as { error: { message: string } }).error.message;
const all = (ref: ResourceRef): (KubeObject & { spec: { [field: string]: unknown } })[] =>
  api.world.api.list(ref, {}).items as never;
const make = (ref: ResourceRef, name: string, spec: object, metadata: object = {}): unknown =>
  api.world.api.create(ref, {
    apiVersion: API_VERSION,
    kind: ref.kind,
    metadata: { name, ...metadata },
    spec,
  } as never);
const runTask = (pod: Pod): void => {
  const made = api.world.api.create(PODS, pod) as Pod;
  api.world.api.update(PODS, { ...made, status: RUNNING } as never, { subresource: 'status' });
};

/** Converts integers outside the safe range to strings, as the codec does. */
const withExactNumbers = (body: unknown): unknown =>
  JSON.parse(
    JSON.stringify(body, (_key, value: unknown) =>
      Number.isInteger(value) && !Number.isSafeInteger(value) ? String(value) : value,
    ),
  );

describe('request validation', () => {
  test('checks leadership, credentials, method, content type, body and Accept, in that order', async () => {
    api.leadership = { kind: 'other', address: '10.0.0.2:5050' };
    const elsewhere = await api.post('garbage', { authorization: 'Bearer bad' }, '/api/v1');
    expect(elsewhere.headers.get('location')).toBe('//10.0.0.2:5050/api/v1');
    api.leadership = undefined;
    expect((await send({}, { authorization: 'Bearer bad' })).status).toBe(401);
    expect((await api.get('/api/v1', { authorization: 'Bearer alice' })).status).toBe(405);
    expect((await send({}, { 'content-type': 'text/plain' })).status).toBe(415);
    expect((await send({ type: 'GET_HEALTH' }, { accept: 'text/html' })).status).toBe(406);
    const both = await api.post({ type: 'GET_HEALTH' }, {}, '/master/api/v1');
    expect(both.headers.get('content-type')).toBe('application/json');
  });

  test.each([
    [{}, /'type'/],
    [{ type: 'NO_SUCH_CALL' }, /'type'/],
    [{ type: 'DRAIN_AGENT' }, /'drain_agent'/],
    [{ type: 'DRAIN_AGENT', drain_agent: {} }, /agent_id/],
    [
      { type: 'UPDATE_WEIGHTS', update_weights: { weight_infos: [{ role: 'a', weight: 'x' }] } },
      /weight/,
    ],
  ])('%j returns 400 and names the field', async (call, message) => {
    const reply = await send(call);
    expect(reply.status).toBe(400);
    expect(messageOf(reply)).toMatch(message);
  });

  test.each(['UNKNOWN', 'SET_LOGGING_LEVEL', 'READ_FILE'])(
    '%s returns 501 with a reason',
    async (type) => {
      const reply = await send({
        type,
        set_logging_level: { level: 1, duration: { nanoseconds: 1 } },
        read_file: { path: '/x', offset: 0 },
      });
      expect(reply.status).toBe(501);
      expect(messageOf(reply)).toMatch(new RegExp(`^${type} calls are not supported: .{10,}`));
    },
  );
});

describe('(describe) read calls', () => {
  test.each([
    ['GET_HEALTH', { healthy: true }],
    ['GET_VERSION', { version_info: { version: '1.11.0' } }],
    ['GET_FLAGS', { flags: [{ name: 'http_port', value: '5050' }] }],
    ['GET_LOGGING_LEVEL', { level: 0 }],
    ['GET_EXECUTORS', {}],
    ['GET_OPERATIONS', {}],
    ['GET_WEIGHTS', { weight_infos: [{ role: 'web', weight: 3 }] }],
    ['GET_QUOTA', { status: { configs: [{ role: 'web', limits: { cpus: { value: 2 } } }] } }],
    [
      'GET_MASTER',
      {
        master_info: { id: 'mezzo-1', ip: 0x0900000a, port: 5050, hostname: 'master.test' },
        start_time: 1,
        elected_time: 2,
      },
    ],
    ['GET_MAINTENANCE_STATUS', { status: {} }],
    ['GET_MAINTENANCE_SCHEDULE', { schedule: {} }],
  ])('%s', async (type, expected) => {
    make(ROLES, 'web', { path: 'web', weight: 3 });
    make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
    const reply = await send({ type });
    expect(reply.status).toBe(200);
    expect(reply.body).toMatchObject({ type, [type.toLowerCase()]: expected });
    expect(Object.keys(reply.body as object)).toEqual(['type', type.toLowerCase()]);
  });

  test('GET_STATE returns agents, frameworks and tasks, and omits empty lists', async () => {
    runTask(taskPod({ job: 'shop', agent: 'big', role: 'web', cpus: '500m' }));
    const { body } = await send({ type: 'GET_STATE' });
    const state = (body as { get_state: { [part: string]: object } }).get_state;
    expect(state['get_executors']).toEqual({});
    expect(state['get_tasks']).toEqual({
      tasks: [
        expect.objectContaining({
          name: 'shop',
          framework_id: { value: 'mezzo-jobs' },
          agent_id: { value: 'big' },
          state: 'TASK_RUNNING',
          resources: expect.arrayContaining([
            {
              name: 'cpus',
              type: 'SCALAR',
              scalar: { value: 0.5 },
              allocation_info: { role: 'web' },
            },
          ]),
        }),
      ],
    });
    const { agents } = state['get_agents'] as { agents: { [field: string]: unknown }[] };
    expect(agents.find((agentJson) => JSON.stringify(agentJson).includes('"big"'))).toMatchObject({
      agent_info: { id: { value: 'big' }, port: 5051 },
      active: true,
      deactivated: false,
      version: '1.11.0',
      total_resources: expect.arrayContaining([
        { name: 'cpus', type: 'SCALAR', scalar: { value: 8 }, role: '*' },
      ]),
      allocated_resources: expect.any(Array),
    });
  });

  test('can be sent and answered in protobuf', async () => {
    make(ROLES, 'web', { path: 'web', weight: 3 });
    const response = await fetch(`${api.url}/api/v1`, {
      method: 'POST',
      headers: {
        authorization: 'Bearer alice',
        'content-type': 'application/x-protobuf',
        accept: 'application/x-protobuf',
      },
      body: new Uint8Array(OPERATOR_CALL_CODEC.toProto({ type: 'GET_STATE' })),
    });
    expect(response.headers.get('content-type')).toBe('application/x-protobuf');
    const reply = OPERATOR_REPLY_CODEC.fromProto(new Uint8Array(await response.arrayBuffer()));
    const json = OPERATOR_REPLY_CODEC.fromJson((await send({ type: 'GET_STATE' })).body);
    expect(reply.ok && reply.value['get_state']).toBeTruthy();
    expect(reply).toEqual(json);
  });

  test('every reply matches its protobuf message schema', async () => {
    make(MAINTENANCE_WINDOWS, 'w', {
      agents: ['big'],
      start: '2099-01-01T00:00:00Z',
      durationSeconds: 60,
    });
    make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
    runTask(taskPod({ job: 'shop', agent: 'big' }));
    await api.world.subscribe();
    for (const part of [
      'AGENTS',
      'FRAMEWORKS',
      'TASKS',
      'ROLES',
      'QUOTA',
      'METRICS',
      'MASTER',
      'MAINTENANCE_SCHEDULE',
      'MAINTENANCE_STATUS',
    ]) {
      const { body } = await send({ type: `GET_${part}` });
      const read = OPERATOR_REPLY_CODEC.fromJson(body);
      expect([part, read.ok && Object.keys(read.value)]).toEqual([
        part,
        ['type', `get_${part.toLowerCase()}`],
      ]);
      const again =
        read.ok && OPERATOR_REPLY_CODEC.fromProto(OPERATOR_REPLY_CODEC.toProto(read.value));
      expect(again).toEqual(read);
      // The reply contains no unknown or misplaced fields.
      expect(withExactNumbers(body)).toEqual(read.ok && read.value);
    }
  });

  test("return only objects that the caller may see, and name the missing permission if the caller may not read the operator's flags", async () => {
    runTask(taskPod({ job: 'shop', agent: 'big' }));
    rights = () => false;
    const { body } = await send({ type: 'GET_STATE' });
    expect(body).toEqual({
      type: 'GET_STATE',
      get_state: { get_tasks: {}, get_executors: {}, get_frameworks: {}, get_agents: {} },
    });
    const flags = await send({ type: 'GET_FLAGS' });
    expect([flags.status, messageOf(flags)]).toEqual([403, 'Missing: get /flags']);
  });
});

const WEIGHT = {
  type: 'UPDATE_WEIGHTS',
  update_weights: { weight_infos: [{ role: 'a/b', weight: 4 }] },
};

describe('(describe) write calls', () => {
  test('UPDATE_WEIGHTS creates and updates Role objects', async () => {
    make(ROLES, 'web', { path: 'web', weight: 3, sorter: 'random' });
    const infos = [
      { role: 'web', weight: 5 },
      { role: 'a/b', weight: 4 },
    ];
    expect(await send({ type: 'UPDATE_WEIGHTS', update_weights: { weight_infos: infos } })).toEqual(
      {
        status: 200,
        body: undefined,
      },
    );
    const specs = all(ROLES).map((roleObject) => roleObject.spec);
    expect(specs).toContainEqual(
      expect.objectContaining({ path: 'web', weight: 5, sorter: 'random' }),
    );
    expect(specs).toContainEqual(expect.objectContaining({ path: 'a/b', weight: 4 }));
  });

  test.each([[0], [-1], [0.0005], [1e7]])(
    'weight %d is refused and nothing is written',
    async (weight) => {
      const infos = [
        { role: 'ok', weight: 2 },
        { role: 'a', weight },
      ];
      const reply = await send({ type: 'UPDATE_WEIGHTS', update_weights: { weight_infos: infos } });
      expect(reply.status).toBe(400);
      expect(messageOf(reply)).toContain(`'${weight}' of role 'a'`);
      expect(all(ROLES).filter((roleObject) => roleObject.spec['path'] === 'ok')).toEqual([]);
    },
  );

  test('a caller who lacks the Kubernetes permission gets 403 naming that permission', async () => {
    rights = (question) => !('resource' in question && question.verb === 'create');
    const reply = await send(WEIGHT);
    expect(reply.status).toBe(403);
    expect(messageOf(reply)).toContain('"resource":"roles","verb":"create"');
    expect(all(ROLES).some((roleObject) => roleObject.spec['path'] === 'a/b')).toBe(false);
  });

  test('nothing is written if the API server would reject one of the writes', async () => {
    make(ROLES, 'c', { path: 'taken/by/another' });
    const infos = [
      { role: 'a', weight: 2 },
      { role: 'c', weight: 2 },
    ];
    const reply = await send({ type: 'UPDATE_WEIGHTS', update_weights: { weight_infos: infos } });
    expect([reply.status, messageOf(reply)]).toEqual([409, expect.stringMatching(/create Role c/)]);
    expect(all(ROLES).map((roleObject) => roleObject.spec['path'])).toEqual(['taken/by/another']);
  });

  test('concurrent writes are serialized', async () => {
    const replies = await Promise.all([send(WEIGHT), send(WEIGHT), send(WEIGHT)]);
    expect(replies.map((response) => response.status)).toEqual([200, 200, 200]);
    expect(all(ROLES).filter((roleObject) => roleObject.spec['path'] === 'a/b')).toHaveLength(1);
  });

  const quota = (configs: object, force = false): object => ({
    type: 'UPDATE_QUOTA',
    update_quota: { force, quota_configs: configs },
  });

  test('a misspelt limit leaves the quota as it was, and the corrected call changes it', async () => {
    make(QUOTAS, 'web', { role: 'web', limits: { cpus: '1' } });
    const cpus = { cpus: { value: 2 } };
    expect((await send(quota([{ role: 'web', limit: cpus }]))).status).toBe(400);
    expect(all(QUOTAS)[0]?.spec['limits']).toEqual({ cpus: '1' });
    expect((await send(quota([{ role: 'web', limits: cpus }]))).status).toBe(200);
    expect(all(QUOTAS)[0]?.spec['limits']).toEqual({ cpus: '2' });
  });

  test('UPDATE_QUOTA replaces all guarantees and limits, and removes empty quotas', async () => {
    const first = {
      role: 'web',
      guarantees: { cpus: { value: 1 } },
      limits: { cpus: { value: 2.5 }, mem: { value: 512 } },
    };
    expect((await send(quota([first]))).status).toBe(200);
    expect(all(QUOTAS)[0]?.spec).toMatchObject({
      role: 'web',
      guarantees: { cpus: '1' },
      limits: { cpus: '2500m', mem: '512Mi' },
    });
    expect(
      (await send(quota({ role: 'web', limits: { mem: { value: 1024 }, gpus: { value: 0 } } })))
        .status,
    ).toBe(200);
    expect(all(QUOTAS)[0]?.spec).not.toHaveProperty('guarantees');
    expect(all(QUOTAS)[0]?.spec).toMatchObject({
      limits: { mem: '1Gi', gpus: '0' },
    });
    expect(all(QUOTAS)[0]?.spec['limits']).not.toHaveProperty('cpus');
    expect((await send(quota({ role: 'web' }))).status).toBe(200);
    expect(all(QUOTAS)).toEqual([]);
  });

  test.each([
    [
      'a guarantee over its limit',
      { role: 'a', guarantees: { cpus: { value: 2 } }, limits: { cpus: { value: 1 } } },
      /guarantee of cpus \(2\) exceeds its limit \(1\)/,
    ],
    ['an invalid role name', { role: 'a/..', limits: { cpus: { value: 1 } } }, /role 'a\/\.\.'/],
    ['a negative amount', { role: 'a', limits: { cpus: { value: -1 } } }, /limits\.cpus is -1/],
    ['an absurd amount', { role: 'a', limits: { mem: { value: 1e13 } } }, /limits\.mem/],
    ['a duplicate role', [{ role: 'a', limits: { cpus: { value: 1 } } }, { role: 'a' }], /twice/],
  ])('UPDATE_QUOTA refuses %s', async (_name, configs, message) => {
    const reply = await send(quota(configs, true));
    expect([reply.status, all(QUOTAS)]).toEqual([400, []]);
    expect(messageOf(reply)).toMatch(message);
  });

  test('UPDATE_QUOTA rejects guarantees whose sum over all roles exceeds cluster capacity, unless the call is forced', async () => {
    const configs = [
      { role: 'a', guarantees: { cpus: { value: 3 } } },
      { role: 'a/x', guarantees: { cpus: { value: 5 } } },
      { role: 'b', guarantees: { cpus: { value: 4 } } },
    ];
    const reply = await send(quota(configs));
    expect(reply.status).toBe(400);
    expect(messageOf(reply)).toMatch(/cpus together would be 9, more than the 8/);
    expect(all(QUOTAS)).toEqual([]);
    expect((await send(quota(configs, true))).status).toBe(200);
    expect(all(QUOTAS)).toHaveLength(3);
    // A guarantee that was set with `force` can be lowered without `force`.
    expect((await send(quota({ role: 'b', guarantees: { cpus: { value: 3.5 } } }))).status).toBe(
      200,
    );
  });

  test('leaves the quotas of pools alone', async () => {
    const spec = { role: 'ml', force: true, pools: [{ name: 'h100', limits: { gpus: '4' } }] };
    make(QUOTAS, 'ml', spec);
    const guarantee = [{ name: 'cpus', type: 'SCALAR', scalar: { value: 2 } }];
    const set = { type: 'SET_QUOTA', set_quota: { quota_request: { role: 'ml', guarantee } } };
    const remove = { type: 'REMOVE_QUOTA', remove_quota: { role: 'ml' } };
    for (const removal of [remove, quota({ role: 'ml' })]) {
      await send(set);
      expect(all(QUOTAS)[0]?.spec).toMatchObject({ ...spec, limits: { cpus: '2' } });
      await send(removal);
      expect(all(QUOTAS)[0]?.spec).toEqual(spec);
    }
    expect((await send(remove)).status).toBe(400);
  });

  test('SET_QUOTA and REMOVE_QUOTA work for legacy clients', async () => {
    const request = {
      role: 'old',
      guarantee: [{ name: 'cpus', type: 'SCALAR', scalar: { value: 2 } }],
    };
    const set = { type: 'SET_QUOTA', set_quota: { quota_request: request } };
    expect((await send(set)).status).toBe(200);
    expect(all(QUOTAS)[0]?.spec).toMatchObject({
      guarantees: { cpus: '2' },
      limits: { cpus: '2' },
    });
    expect((await send(set)).status).toBe(400);
    const remove = { type: 'REMOVE_QUOTA', remove_quota: { role: 'old' } };
    expect((await send(remove)).status).toBe(200);
    expect((await send(remove)).status).toBe(400);
    const guarantee = [{ name: 'cpus', type: 'SCALAR', scalar: { value: 99 } }];
    const set_quota = { quota_request: { ...request, guarantee } };
    expect((await send({ type: 'SET_QUOTA', set_quota })).status).toBe(409);
  });

  test("a framework's hostname and web UI URL are shown until the framework stops sending them", async () => {
    const mine = { name: 'mine', hostname: 'sched.test', webui_url: 'http://sched.test/ui' };
    const who = await api.world.subscribe({ ...mine, failover_timeout: 60 });
    const shown = async (): Promise<unknown[]> => {
      const reply = await send({ type: 'GET_FRAMEWORKS' });
      const { get_frameworks } = reply.body as {
        get_frameworks: { frameworks: { framework_info: { [field: string]: unknown } }[] };
      };
      const info = get_frameworks.frameworks[0]?.framework_info;
      return [info?.['hostname'], info?.['webui_url']];
    };
    expect(await shown()).toEqual(['sched.test', 'http://sched.test/ui']);
    const [object] = all(FRAMEWORKS);
    expect(object?.spec).toMatchObject({
      hostname: 'sched.test',
      webuiUrl: 'http://sched.test/ui',
    });
    await api.world.subscribe({
      name: 'mine',
      id: { value: who.id },
      failover_timeout: 60,
      hostname: 'x'.repeat(256),
    });
    await until('it to be forgotten', async () => (await shown())[0] === undefined);
    expect(await shown()).toEqual([undefined, undefined]);
  });

  test('TEARDOWN deletes the Framework object, and returns 400 for an unknown framework', async () => {
    const who = await api.world.subscribe({ name: 'mine' });
    const teardown = (value: string) =>
      send({ type: 'TEARDOWN', teardown: { framework_id: { value } } });
    expect((await teardown('nobody')).status).toBe(400);
    expect((await teardown(who.id)).status).toBe(200);
    expect(all(FRAMEWORKS)).toEqual([]);
    expect(who.sink.state).toBe('ended');
  });
});

describe('agents', () => {
  const agent = (type: string, value: string, more: object = {}) =>
    send({ type, [type.toLowerCase()]: { agent_id: { value }, ...more } });

  test('DEACTIVATE_AGENT and REACTIVATE_AGENT freeze and unfreeze the Agent object', async () => {
    expect((await agent('REACTIVATE_AGENT', 'big')).status).toBe(400);
    expect((await agent('DEACTIVATE_AGENT', 'big')).status).toBe(200);
    expect(all(AGENTS)[0]?.spec).toMatchObject({ freeze: true });
    expect((await agent('REACTIVATE_AGENT', 'big')).status).toBe(200);
    expect(all(AGENTS)[0]?.spec).toMatchObject({ freeze: false });
    expect((await agent('DEACTIVATE_AGENT', 'none')).status).toBe(400);
  });

  test('DRAIN_AGENT drains an agent until it is reactivated, and the drain does not appear in the maintenance schedule', async () => {
    runTask(taskPod({ job: 'shop', agent: 'big' }));
    expect((await agent('DRAIN_AGENT', 'big')).status).toBe(200);
    expect((await agent('DRAIN_AGENT', 'big')).status).toBe(200);
    expect(all(MAINTENANCE_WINDOWS)).toHaveLength(1);
    expect(all(MAINTENANCE_WINDOWS)[0]?.spec).toMatchObject({
      agents: ['big'],
      mode: 'Drain',
      slaPolicy: 'Ignore',
    });
    expect((await send({ type: 'GET_MAINTENANCE_SCHEDULE' })).body).toEqual({
      type: 'GET_MAINTENANCE_SCHEDULE',
      get_maintenance_schedule: { schedule: {} },
    });
    const agents = async (): Promise<string> =>
      JSON.stringify((await send({ type: 'GET_AGENTS' })).body);
    expect(await agents()).toContain('"drain_info":{"state":"DRAINING"');
    const early = await agent('REACTIVATE_AGENT', 'big');
    expect([early.status, messageOf(early)]).toEqual([400, 'Agent is still in the DRAINING state']);
    const [pod] = all(PODS);
    api.world.api.update(PODS, { ...pod, status: { phase: 'Failed' } } as never, {
      subresource: 'status',
    });
    expect(await agents()).toContain('"drain_info":{"state":"DRAINED"');
    expect((await agent('REACTIVATE_AGENT', 'big')).status).toBe(200);
    expect(all(MAINTENANCE_WINDOWS)).toEqual([]);
  });

  test.each([
    [{ max_grace_period: { seconds: 5 } }, 501],
    [{ mark_gone: true }, 501],
  ])('DRAIN_AGENT with %j is rejected and creates no window', async (more, status) => {
    expect((await agent('DRAIN_AGENT', 'big', more)).status).toBe(status);
    expect(all(MAINTENANCE_WINDOWS)).toEqual([]);
  });

  test('MARK_AGENT_GONE deletes the node only if the agent is unreachable', async () => {
    expect((await agent('MARK_AGENT_GONE', 'none')).status).toBe(404);
    expect((await agent('MARK_AGENT_GONE', 'big')).status).toBe(409);
    // The harness's first node has never been ready.
    expect((await agent('MARK_AGENT_GONE', 'node-1')).status).toBe(200);
    expect(all(NODES).map((node) => node.metadata.name)).toEqual(['big']);
  });
});

describe('maintenance', () => {
  const startNs = (Date.now() + 3_600_000) * 1_000_000;
  const window = (hostnames: readonly string[], more: object = {}): object => ({
    machine_ids: hostnames.map((hostname) => ({ hostname })),
    unavailability: { start: { nanoseconds: startNs }, duration: { nanoseconds: 60e9 }, ...more },
  });
  const update = (...windows: readonly object[]) =>
    send({
      type: 'UPDATE_MAINTENANCE_SCHEDULE',
      update_maintenance_schedule: { schedule: { windows } },
    });
  const machines = (type: string, ...hostnames: readonly string[]) =>
    send({ type, [type.toLowerCase()]: { machines: hostnames.map((hostname) => ({ hostname })) } });
  const status = async (): Promise<unknown> =>
    (
      (await send({ type: 'GET_MAINTENANCE_STATUS' })).body as {
        get_maintenance_status: { status: unknown };
      }
    ).get_maintenance_status.status;

  beforeEach(() => {
    api.world.api.create(NODES, nodeOf('two', { cpu: '8', memory: '16Gi' }));
  });

  test('a schedule freezes agents, START_MAINTENANCE drains them and STOP_MAINTENANCE ends the maintenance', async () => {
    expect((await update(window(['big', 'two']))).status).toBe(200);
    expect(all(MAINTENANCE_WINDOWS).map((windowObject) => windowObject.spec)).toEqual([
      expect.objectContaining({ agents: ['big', 'two'], durationSeconds: 60, mode: 'Freeze' }),
    ]);
    expect(JSON.stringify(await status())).toContain('draining_machines');
    expect((await machines('STOP_MAINTENANCE', 'big')).status).toBe(400);
    expect((await machines('START_MAINTENANCE', 'big')).status).toBe(200);
    expect(
      all(MAINTENANCE_WINDOWS).map((windowObject) => [
        windowObject.spec['agents'],
        windowObject.spec['mode'],
      ]),
    ).toEqual(
      expect.arrayContaining([
        [['two'], 'Freeze'],
        [['big'], 'Drain'],
      ]),
    );
    expect(await status()).toMatchObject({
      draining_machines: [{ id: { hostname: 'two' } }],
      down_machines: [{ hostname: 'big' }],
    });
    const again = await machines('START_MAINTENANCE', 'big');
    expect([again.status, messageOf(again)]).toEqual([
      400,
      "Machine 'big' is not in DRAINING mode and cannot be brought down",
    ]);
    const removed = await update(window(['two']));
    expect([removed.status, messageOf(removed)]).toEqual([
      400,
      expect.stringContaining("'big' is deactivated"),
    ]);
    expect((await machines('STOP_MAINTENANCE', 'big')).status).toBe(200);
    expect((await update()).status).toBe(200);
    expect(all(MAINTENANCE_WINDOWS)).toEqual([]);
  });

  test('an unchanged window is not rewritten', async () => {
    await update(window(['big']));
    const [before] = all(MAINTENANCE_WINDOWS);
    await update(window(['big']), window(['two']));
    expect(all(MAINTENANCE_WINDOWS)).toContainEqual(before);
    expect(all(MAINTENANCE_WINDOWS)).toHaveLength(2);
  });

  test.each([
    ['an empty window', [window([])], /empty/],
    ['a machine without a name', [{ ...window(['x']), machine_ids: [{}] }], /empty/],
    ['a duplicate machine', [window(['big']), window(['big'])], /more than once/],
    ['a stranger', [window(['elsewhere'])], /'elsewhere'.*not an agent/],
    ['a negative duration', [window(['big'], { duration: { nanoseconds: -1e9 } })], /negative/],
  ])('a schedule with %s is rejected entirely', async (_name, windows, message) => {
    const reply = await update(...windows, window(['two']));
    expect([reply.status, all(MAINTENANCE_WINDOWS)]).toEqual([400, []]);
    expect(messageOf(reply)).toMatch(message);
  });

  test('maintenance cannot be started or stopped for a machine that is not in the schedule', async () => {
    const reply = await machines('START_MAINTENANCE', 'two');
    expect([reply.status, messageOf(reply)]).toEqual([
      400,
      "Machine 'two' is not part of a maintenance schedule",
    ]);
    expect((await machines('START_MAINTENANCE')).status).toBe(400);
  });
});

async function subscribe(who = 'alice', accept = 'application/json'): Promise<RawStream> {
  const body = '{"type":"SUBSCRIBE"}';
  return await api.rawRequest(
    [
      'POST /api/v1 HTTP/1.1',
      'Host: test',
      `Authorization: Bearer ${who}`,
      'Content-Type: application/json',
      `Accept: ${accept}`,
      `Content-Length: ${body.length}`,
      '',
      body,
    ].join('\r\n'),
  );
}

describe('SUBSCRIBE', () => {
  const typesOf = (stream: RawStream): string[] => stream.events().map((event) => event.type);

  test('the event stream sends a snapshot and then changes in order, and watches nothing while it has no subscribers', async () => {
    expect(watching).toBe(0);
    const stream = await subscribe();
    await until('the snapshot', () => typesOf(stream).length === 2);
    expect(watching).toBe(1);
    expect(stream.events()[0]).toMatchObject({
      type: 'SUBSCRIBED',
      subscribed: {
        heartbeat_interval_seconds: 15,
        get_state: { get_agents: { agents: [{ agent_info: { id: { value: 'big' } } }, {}] } },
      },
    });
    expect(typesOf(stream)).toEqual(['SUBSCRIBED', 'HEARTBEAT']);
    api.world.api.create(NODES, nodeOf('new', { cpu: '1', memory: '1Gi' }));
    runTask(taskPod({ job: 'shop', agent: 'new' }));
    const who = await api.world.subscribe({ name: 'mine' });
    changed();
    await until('three additions', () => typesOf(stream).length >= 6);
    // Mezzo's job scheduler appears as a framework once it has its first task.
    expect(typesOf(stream).slice(2)).toEqual([
      'AGENT_ADDED',
      'FRAMEWORK_ADDED',
      'FRAMEWORK_ADDED',
      'TASK_ADDED',
    ]);
    const [pod] = all(PODS);
    api.world.api.update(PODS, { ...pod, status: { phase: 'Failed' } } as never, {
      subresource: 'status',
    });
    changed();
    await until('the update', () => typesOf(stream).length >= 7);
    expect(stream.events().at(-1)).toMatchObject({
      type: 'TASK_UPDATED',
      task_updated: { state: 'TASK_FAILED', framework_id: { value: 'mezzo-jobs' } },
    });
    await send({ type: 'TEARDOWN', teardown: { framework_id: { value: who.id } } });
    api.world.api.delete(NODES, { name: 'new' });
    changed();
    await until('the removals', () => typesOf(stream).length >= 9);
    expect(typesOf(stream).slice(7)).toEqual(['FRAMEWORK_REMOVED', 'AGENT_REMOVED']);
    stream.socket.destroy();
    await until('nobody watches', () => watching === 0);
  });

  test('the event stream reports the end of a task that is acknowledged and removed between two updates', async () => {
    const pods = new Cache<Pod>({ log: silentLog });
    api.world.api.watch(PODS, { resourceVersion: '0', timeoutSeconds: 3_600 }, (event) =>
      pods.applyWatch(event),
    );
    const who = await api.world.subscribe({ name: 'quick' });
    const stream = await subscribe();
    await until('the snapshot', () => typesOf(stream).length === 2);
    const departed: ViewedTask[] = [];
    pods.subscribe((event) => departed.push(...departedTasks(event)));
    const resources = { cpus: 1_000, mem: 2 ** 30 };
    const offer = api.world.scheduling.offer(frameworkId(who.id), { resources });
    api.world.call(who, 'ACCEPT', launchOf([offer.id], [taskInfo('brief')]));
    await until('its Pod', () => api.world.pods().length === 1);
    api.world.exit('brief', 0);
    const acknowledged = new Set<unknown>();
    await until('its Pod to be gone', () => {
      for (const statusUpdate of who.sink.updates('brief')) {
        if (statusUpdate.uuid === undefined || acknowledged.has(statusUpdate.uuid)) continue;
        acknowledged.add(statusUpdate.uuid);
        api.world.acknowledge(who, statusUpdate);
      }
      return api.world.pods().length === 0;
    });
    changed(departed);
    await until('its end', () => typesOf(stream).includes('TASK_UPDATED'));
    expect(stream.events().slice(2)).toMatchObject([
      { type: 'TASK_ADDED', task_added: { task: { task_id: { value: 'brief' } } } },
      {
        type: 'TASK_UPDATED',
        task_updated: {
          framework_id: { value: who.id },
          state: 'TASK_FINISHED',
          status: { task_id: { value: 'brief' }, state: 'TASK_FINISHED' },
        },
      },
    ]);
    stream.socket.destroy();
  });

  test('a subscriber that shares an older snapshot gets the events since', async () => {
    const watcher = await subscribe();
    await until('its snapshot', () => typesOf(watcher).length === 2);
    const review = Promise.withResolvers<void>();
    let isReviewing = false;
    reviewed = (who) => {
      isReviewing ||= who === 'mallory';
      return who === 'mallory' ? review.promise : undefined;
    };
    const slow = subscribe('mallory');
    await until('the slow review', () => isReviewing);
    api.world.api.create(NODES, nodeOf('new', { cpu: '1', memory: '1Gi' }));
    changed();
    await until('the event', () => typesOf(watcher).length === 3);
    const late = await subscribe();
    await until('the late one', () => typesOf(late).length === 3);
    review.resolve();
    const stream = await slow;
    await until('the slow one', () => typesOf(stream).length === 3);
    expect([late.events(), stream.events()]).toEqual([watcher.events(), watcher.events()]);
  });

  test('the event stream can be encoded in protobuf', async () => {
    const stream = await subscribe('alice', 'application/x-protobuf');
    await until(
      'the snapshot',
      () => stream.bytes.includes('SUBSCRIBED') || stream.bytes.length > 300,
    );
    expect(stream.header('content-type')).toBe('application/x-protobuf');
    const body = stream.bytes.indexOf('\r\n\r\n') + 4;
    const chunk = stream.bytes.indexOf('\r\n', body) + 2;
    const lf = stream.bytes.indexOf('\n', chunk);
    const length = Number(stream.bytes.subarray(chunk, lf).toString('latin1'));
    const event = OPERATOR_EVENT_CODEC.fromProto(stream.bytes.subarray(lf + 1, lf + 1 + length));
    expect(event).toMatchObject({ ok: true, value: { type: 'SUBSCRIBED' } });
  });

  test('a tenant learns of an agent and of the job scheduler once, before its first task, and sees only its own use', async () => {
    rights = (question) => 'namespace' in question && question.namespace === 'apps';
    runTask(taskPod({ job: 'other', agent: 'big', cpus: '4', metadata: { namespace: 'secret' } }));
    const stream = await subscribe();
    await until('the snapshot', () => typesOf(stream).length === 2);
    for (const job of ['first', 'second']) {
      runTask(taskPod({ job, agent: 'big', cpus: '1' }));
      changed();
      await until('the task', () => stream.bytes.includes(`"name":"${job}"`));
    }
    const state = await api.get('/state', { authorization: 'Bearer alice' });
    expect([typesOf(stream).slice(2), await state.json()]).toMatchObject([
      ['AGENT_ADDED', 'FRAMEWORK_ADDED', 'TASK_ADDED', 'TASK_ADDED'],
      { frameworks: [{ used_resources: { cpus: 2 } }] },
    ]);
  });

  test('each subscriber receives only the objects it may see', async () => {
    rights = (_question, who) => who !== 'mallory';
    const streams = [await subscribe('alice'), await subscribe('mallory')];
    await until('both snapshots', () => streams.every((stream) => typesOf(stream).length === 2));
    runTask(taskPod({ job: 'secret', agent: 'big' }));
    changed();
    await until('the task', () => typesOf(streams[0] as RawStream).includes('TASK_ADDED'));
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(streams[1]?.bytes.toString()).not.toMatch(/big|secret/);
  });

  test('the event stream disconnects a subscriber that stops reading, without affecting the others', async () => {
    await api.stop();
    api = await start({ streamBufferBytes: 1_000_000 });
    runTask(taskPod({ job: 'shop', agent: 'big' }));
    const dead = await subscribe();
    await until('the snapshot', () => dead.bytes.length > 0);
    dead.socket.pause();
    const alive = await subscribe();
    await until('the other', () => typesOf(alive).length === 2);
    const base = clusterOf(api.world);
    const some = { ...base.tasks[0], podUid: '', framework: 'mezzo-jobs' } as ViewedTask;
    // Count events as they arrive: the stream is too large to parse repeatedly.
    let count = 0;
    alive.socket.removeAllListeners('data');
    alive.socket.on('data', (data: Buffer) => {
      count += data.toString('latin1').split('"type":"TASK_').length - 1;
    });
    const rounds = 8;
    for (let round = 0; round < rounds; round += 1) {
      const state = round % 2 === 0 ? 'TASK_RUNNING' : 'TASK_KILLING';
      const tasks = Array.from({ length: 100 }, (_none, index) => ({
        ...some,
        podUid: `uid-${index}`,
        message: 'x'.repeat(30_000),
        state: state as ViewedTask['state'],
      }));
      synthetic = { ...base, tasks };
      changed();
      await until(`round ${round}`, () => count >= (round + 1) * 100 - round, 20_000);
    }
    const snapshot = await api.get('/metrics/snapshot', { authorization: 'Bearer alice' });
    expect(await snapshot.json()).toMatchObject({ 'master/operator_event_stream_subscribers': 1 });
    dead.socket.resume();
    await until('the dead one learns it', () => dead.closed);
    expect(dead.finished).toBe(false);
  });
});

import { describe, expect, test } from '@jest/globals';
import type { Result } from '../../model/result.ts';
import { parseCall, parseProtoCall } from './call.ts';
import { parseOperatorCall, parseOperatorProtoCall } from './operatorCall.ts';
import { OPERATOR_CALL_CODEC } from './operatorCodec.ts';
import { MASTER_TABLES } from './proto/tables/master.ts';
import type { WireObject } from './proto/types.ts';
import { CALL_CODEC } from './schedulerCodec.ts';

const ID = { value: 'a' };
const TIME = { nanoseconds: 1 };
const AGENT = { agent_id: ID };
const MACHINES = [{ hostname: 'a', ip: '10.0.0.1' }];
const DISK = {
  name: 'disk',
  type: 'SCALAR',
  scalar: { value: 1 },
  allocation_info: { role: 'a' },
  reservations: [{ type: 'DYNAMIC', role: 'a', labels: { labels: [{ key: 'a', value: 'b' }] } }],
  disk: { persistence: { id: 'a', principal: 'a' }, volume: { container_path: 'a', mode: 'RW' } },
};
const SHRINK = { volume: DISK, subtract: { value: 1 } };
const FRAMEWORK = { framework_info: { id: ID, user: 'a', name: 'a', roles: ['a'] } };

const REMOVING = {
  UPDATE_WEIGHTS: { weight_infos: [{ role: 'a', weight: 1 }] },
  UPDATE_QUOTA: { force: true, quota_configs: [{ role: 'a', limits: { cpus: { value: 1 } } }] },
  SET_QUOTA: { quota_request: { force: true, role: 'a', guarantee: [DISK] } },
  REMOVE_QUOTA: { role: 'a' },
  UNRESERVE_RESOURCES: { ...AGENT, resources: [DISK] },
  DESTROY_VOLUMES: { ...AGENT, volumes: [DISK] },
  SHRINK_VOLUME: { ...AGENT, ...SHRINK },
  UPDATE_MAINTENANCE_SCHEDULE: {
    schedule: {
      windows: [{ machine_ids: MACHINES, unavailability: { start: TIME, duration: TIME } }],
    },
  },
  START_MAINTENANCE: { machines: MACHINES },
  STOP_MAINTENANCE: { machines: MACHINES },
  DRAIN_AGENT: { ...AGENT, mark_gone: false },
  DEACTIVATE_AGENT: AGENT,
  REACTIVATE_AGENT: AGENT,
  MARK_AGENT_GONE: AGENT,
  TEARDOWN: { framework_id: ID },
};
const ADDING = {
  RESERVE_RESOURCES: { ...AGENT, resources: [DISK] },
  CREATE_VOLUMES: { ...AGENT, volumes: [DISK] },
  GROW_VOLUME: { ...AGENT, volume: DISK, addition: DISK },
};

const callOf = (type: string, body?: object) => ({
  type,
  ...(body && { [type.toLowerCase()]: body }),
});
const callsOf = (bodies: object) =>
  Object.entries(bodies).map(([type, body]) => callOf(type, body));
const ofFramework = (call: ReturnType<typeof callOf>) => ({ ...call, framework_id: ID });
const accept = (type: string, body: object) =>
  callOf('ACCEPT', { offer_ids: [ID], operations: [callOf(type, body)] });

/** Returns one copy for each object in `json`, in which that object has the field `max`. */
function withUnknownField(json: unknown): readonly unknown[] {
  if (typeof json !== 'object' || json === null) return [];
  if (Array.isArray(json))
    return json.flatMap((item, at) => withUnknownField(item).map((copy) => json.with(at, copy)));
  const below = Object.entries(json).flatMap(([key, value]) =>
    withUnknownField(value).map((copy) => ({ ...json, [key]: copy })),
  );
  return [{ ...json, max: { value: 1, cpus: 1 } }, ...below];
}

/** Field 99 with the number 1. */
const UNKNOWN_TAG = Buffer.from([0x98, 0x06, 0x01]);
const refusalOf = (result: Result<unknown, string>) => (result.ok ? undefined : result.refusal);

describe.each([
  {
    api: 'operator',
    fromJson: parseOperatorCall,
    fromProto: parseOperatorProtoCall,
    codec: OPERATOR_CALL_CODEC,
    removing: callsOf(REMOVING),
    others: [callOf('GET_QUOTA'), ...callsOf(ADDING)],
  },
  {
    api: 'scheduler',
    fromJson: parseCall,
    fromProto: parseProtoCall,
    codec: CALL_CODEC,
    removing: [
      callOf('TEARDOWN'),
      callOf('KILL', { ...AGENT, task_id: ID, kill_policy: { grace_period: TIME } }),
      callOf('SHUTDOWN', { ...AGENT, executor_id: ID }),
      callOf('UPDATE_FRAMEWORK', FRAMEWORK),
      accept('UNRESERVE', { resources: [DISK] }),
      accept('DESTROY', { volumes: [DISK] }),
      accept('SHRINK_VOLUME', SHRINK),
      accept('DESTROY_DISK', { source: DISK }),
    ].map(ofFramework),
    others: [callOf('SUBSCRIBE', FRAMEWORK), accept('CREATE', { volumes: [DISK] })].map(
      ofFramework,
    ),
  },
])('the $api API', ({ fromJson, fromProto, codec, removing, others }) => {
  const inProto = (call: WireObject, ...more: Buffer[]) =>
    refusalOf(fromProto(Buffer.concat([codec.toProto(call), ...more])));

  test.each(removing)('refuses $type with an unknown field at any depth', (call) => {
    expect([refusalOf(fromJson(call)), inProto(call)]).toEqual([undefined, undefined]);
    for (const copy of withUnknownField(call))
      expect(refusalOf(fromJson(copy))).toMatch(/max(\.cpus)?: unknown field/);
    expect(inProto(call, UNKNOWN_TAG)).toContain('unknown field number 99');
  });

  test.each(others)('ignores unknown fields of $type', (call) => {
    for (const copy of withUnknownField(call)) expect(refusalOf(fromJson(copy))).toBeUndefined();
    expect(inProto(call, UNKNOWN_TAG)).toBeUndefined();
  });
});

test('the tables above have every operator call that writes', () => {
  const writes = Object.keys(MASTER_TABLES.enums['master.Call.Type']).filter(
    (type) => !/^(GET_|UNKNOWN|SUBSCRIBE|LIST_FILES|READ_FILE|SET_LOGGING_LEVEL)/.test(type),
  );
  expect(new Set(Object.keys({ ...REMOVING, ...ADDING }))).toEqual(new Set(writes));
});

test('the refusal names the field and the valid fields', () => {
  const call = callOf('UPDATE_QUOTA', { quota_configs: [{ role: 'a' }, { role: 'b', max: {} }] });
  expect(refusalOf(parseOperatorCall(call))).toBe(
    'update_quota.quota_configs[1].max: unknown field; the valid fields here are: role, guarantees, limits',
  );
});

test.each([
  ['an unknown number', '2001', 'update_quota.quota_configs[0]: unknown field number 4'],
  ['limits of another wire type', '1801', 'update_quota.quota_configs[0]: unknown field number 3'],
  [
    'an unknown number in an entry of limits',
    '1a10180112090900000000000000000a0161',
    'limits: unknown field number 3',
  ],
])('a config in protobuf is refused with %s', (_what, hex, refusal) => {
  const nested = (tag: string, inner: Buffer) =>
    Buffer.concat([Buffer.from(tag, 'hex'), Buffer.from([inner.length]), inner]);
  const body = nested('a201', nested('12', Buffer.from(`0a0161${hex}`, 'hex')));
  const call = Buffer.concat([OPERATOR_CALL_CODEC.toProto({ type: 'UPDATE_QUOTA' }), body]);
  expect(refusalOf(parseOperatorProtoCall(call))).toContain(refusal);
});

test.each([
  [{ force: null }, true],
  [{ teardown: {} }, true],
  [{ teardown: { dry_run: true } }, false],
])('TEARDOWN with %j is accepted: %s', (fields, isAccepted) => {
  expect(parseCall({ ...ofFramework(callOf('TEARDOWN')), ...fields }).ok).toBe(isAccepted);
});

import { describe, expect, test } from '@jest/globals';
import type { Result } from '../../../model/result.ts';
import { parseCall, parseProtoCall } from '../call.ts';
import { parseExecutorCall } from '../executorCall.ts';
import { parseOperatorCall } from '../operatorCall.ts';
import { CALL_CODEC, EVENT_CODEC } from '../schedulerCodec.ts';
import type { WireObject } from './types.ts';

const ID = { value: 'a' };
const many = <T>(count: number, make: (at: number) => T) =>
  Array.from({ length: count }, (_, at) => make(at));
const outcome = (read: Result<unknown, string>) => (read.ok ? 'accepted' : read.refusal);

const scalar = (name: string) => ({ name, type: 'SCALAR', scalar: { value: 1 } });
const request = (...entries: readonly (readonly string[])[]) => ({
  type: 'REQUEST',
  framework_id: ID,
  request: { requests: entries.map((names) => ({ resources: names.map(scalar) })) },
});
const subscribe = (info: object, more: object = {}) => ({
  type: 'SUBSCRIBE',
  subscribe: { framework_info: { user: 'root', name: 'spark', ...info }, ...more },
});
const minimums = (...sets: readonly object[]) =>
  subscribe({
    offer_filters: {
      eng: {
        min_allocatable_resources: { quantities: sets.map((quantities) => ({ quantities })) },
      },
    },
  });
const GROUP = {
  attribute_constraints: [{ selector: { attribute_name: 'rack' }, predicate: { exists: {} } }],
};
const constraints = (...roles: readonly (readonly [role: string, groups: number])[]) => {
  const entries = roles.map(([role, count]) => [role, { groups: many(count, () => GROUP) }]);
  return subscribe({}, { offer_constraints: { role_constraints: Object.fromEntries(entries) } });
};

describe.each([
  ['JSON', (call: WireObject) => outcome(parseCall(call))],
  ['protobuf', (call: WireObject) => outcome(parseProtoCall(CALL_CODEC.toProto(call)))],
])('a scheduler call in %s', (_, send) => {
  test.each<[string, number, (count: number) => WireObject, string]>([
    [
      'entries in a list',
      1_024,
      (count) => request(many(count, () => 'cpus')),
      'request.requests[0].resources: has 1025 entries; send at most 1024',
    ],
    [
      'entries in a map',
      1_024,
      (count) => constraints(...many(count, (at) => [`r${at}`, 1] as const)),
      'subscribe.offer_constraints.role_constraints: has 1025 entries; send at most 1024',
    ],
    [
      'roles',
      64,
      (count) => subscribe({ roles: many(count, (at) => `r${at}`) }),
      'subscribe.framework_info.roles: has 65 entries; send at most 64',
    ],
    [
      'minimum sizes of an offer',
      32,
      (count) => minimums(...many(count, () => ({ cpus: { value: 1 } }))),
      'min_allocatable_resources.quantities: has 33 entries; send at most 32',
    ],
    [
      'resource names in all its entries together',
      64,
      (count) => request(...many(count, (at) => ['cpus', at === 0 ? 'cpus' : `r${at}`])),
      'request.requests[64].resources[1]: the call names more than 64 different resources',
    ],
    [
      'offer constraints in all its roles together',
      5_000,
      (count) => constraints(['eng', 2_000], ['ops', count - 2_000]),
      'ops.groups[3000].attribute_constraints[0]: the call has more than 5000 offer constraints',
    ],
  ])('may have only so many %s: %i', (_what, most, call, refusal) => {
    expect(send(call(most))).toBe('accepted');
    expect(send(call(most + 1))).toContain(refusal);
  });

  test('may reconcile the tasks of a large cluster', () => {
    const reconcile = { tasks: many(20_000, () => ({ task_id: ID })) };
    expect(send({ type: 'RECONCILE', framework_id: ID, reconcile })).toBe('accepted');
  });

  test.each(['constructor', 'toString'])('may name %s as a role, but not as a resource', (name) => {
    expect(send(constraints([name, 1]))).toBe('accepted');
    expect(send(request([name]))).toContain(`'${name}' is not a resource`);
    expect(send(minimums({ [name]: { value: 1 } }))).toContain(`'${name}' is not a resource`);
  });

  test('does not lose the constraints of the role __proto__ without a word', () => {
    expect(send(constraints(['__proto__', 1]))).toContain("'__proto__' cannot be a key");
  });
});

test('the calls of executors and of the operator API have the same bounds', () => {
  const labels = { labels: many(1_025, () => ({ key: 'a' })) };
  const update = { status: { task_id: ID, state: 'TASK_RUNNING', labels } };
  expect(
    outcome(parseExecutorCall({ type: 'UPDATE', framework_id: ID, executor_id: ID, update })),
  ).toBe('update.status.labels.labels: has 1025 entries; send at most 1024');
  const update_quota = { quota_configs: [{ role: 'eng', limits: { valueOf: { value: 1 } } }] };
  expect(outcome(parseOperatorCall({ type: 'UPDATE_QUOTA', update_quota }))).toContain(
    "update_quota.quota_configs[0].limits: 'valueOf' is not a resource",
  );
});

test('an event has no such bounds', () => {
  const offer = { id: ID, framework_id: ID, agent_id: ID, hostname: 'a' };
  const event = { type: 'OFFERS', offers: { offers: many(1_025, () => offer) } };
  expect(outcome(EVENT_CODEC.fromJson(event))).toBe('accepted');
});

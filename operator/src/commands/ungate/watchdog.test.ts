import { expect, test } from '@jest/globals';
import { ADMISSION_GATE } from '../../../../common/model/guest.ts';
import { microTime } from '../../../../common/model/timestamps.ts';
import { FLOW_SCHEMAS, LEASES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { directClient } from '../../../../test/support/fakeApi/directTransport.ts';
import { FakeApiServer } from '../../../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { flowSchemaOf } from '../../../../test/support/installedRelease.ts';
import { parseUngateFlags } from './command.ts';
import { isGated, ungatePods } from './ungatePods.ts';
import { runWatchdog, ungateIfRemoved } from './watchdog.ts';

const LEASE = { namespace: 'mezzo-system', name: 'mezzo-operator' };

/** `onCall` sees each call of the watchdog, and may return a reason to refuse it. */
function setUp(pods: number, onCall: (call: string) => string | undefined = () => undefined) {
  const clock = new FakeClock();
  const server = new FakeApiServer({ clock });
  server.create(LEASES, { metadata: LEASE });
  server.create(FLOW_SCHEMAS, flowSchemaOf('mezzo-two'));
  const spec = {
    containers: [{ name: 'a', image: 'a' }],
    schedulingGates: [{ name: ADMISSION_GATE }],
  };
  for (let index = 0; index < pods; index++)
    server.create(PODS, { metadata: { namespace: 'team', name: `pod-${index}` }, spec } as Pod);
  const tools = { api: directClient(server, 'watchdog', onCall), clock, log: silentLog };
  let renewals = 0;
  return {
    clock,
    server,
    tools,
    watch: () =>
      void runWatchdog(
        tools,
        { afterSeconds: 60, releaseNamespace: LEASE.namespace },
        new AbortController().signal,
      ),
    // The leader's clock is decades behind.
    renew: (namespace = LEASE.namespace) =>
      server.patch(LEASES, { ...LEASE, namespace }, 'merge', {
        spec: { renewTime: microTime(++renewals) },
      }),
    gated: () => ([...server.all(PODS)] as Pod[]).filter(isGated).length,
  };
}

test('reads only the lease while it is renewed, and removes the gates 60 s after the last renewal', async () => {
  const calls = new Set<string>();
  const { clock, watch, renew, gated } = setUp(2, (call) => void calls.add(call));
  watch();
  for (let round = 0; round < 5; round++) {
    renew();
    await clock.advance(55_000);
  }
  expect([...calls]).toEqual(['list leases']);
  await clock.advance(15_000);
  expect(gated()).toBe(0);
});

test.each([
  { of: 'another release', namespace: 'mezzo-two', left: 1 },
  { of: 'a tenant', namespace: 'team', left: 0 },
])('leaves $left of 1 gate while only the lease of $of is renewed', async ({ namespace, left }) => {
  const { clock, server, watch, renew, gated } = setUp(1);
  server.create(LEASES, { metadata: { ...LEASE, namespace } });
  watch();
  for (let round = 0; round < 10; round++) {
    renew(namespace);
    await clock.advance(10_000);
  }
  expect(gated()).toBe(left);
});

test('does not count the time in which the lease cannot be read', async () => {
  let refusal: string | undefined;
  const { clock, watch, gated } = setUp(1, () => refusal);
  watch();
  await clock.advance(10_000);
  refusal = 'down';
  await clock.advance(600_000);
  refusal = undefined;
  await clock.advance(40_000);
  expect(gated()).toBe(1);
  await clock.advance(20_000);
  expect(gated()).toBe(0);
});

test('stops after the current page when a leader is back', async () => {
  const { clock, watch, renew, gated } = setUp(120, (call) => {
    if (call.startsWith('patch pods')) renew();
    return undefined;
  });
  watch();
  await clock.advance(90_000);
  expect(gated()).toBe(20);
});

test.each([
  { when: 'no Pod of Mezzo remains', left: 0 },
  { when: 'an operator is being deleted too', component: 'operator', isDeleted: true, left: 0 },
  { when: 'only a node agent remains', component: 'agent', left: 0 },
  { when: 'an operator remains', component: 'operator', left: 2 },
  { when: 'another watchdog replaces it', component: 'watchdog', left: 2 },
  { when: 'another release has a lease', otherLease: 'mezzo-two', left: 2 },
  { when: 'a tenant has a lease of the same name', otherLease: 'team', left: 0 },
])('leaves $left of 2 gates if it is stopped and $when', async (row) => {
  const { clock, server, tools, gated } = setUp(2);
  const done = ungateIfRemoved(tools, { releaseNamespace: LEASE.namespace });
  await clock.advance(1_000);
  if (row.otherLease) server.create(LEASES, { metadata: { ...LEASE, namespace: row.otherLease } });
  const labels = { 'app.kubernetes.io/component': row.component ?? 'none' };
  const metadata = { ...LEASE, labels, finalizers: ['example.org/slow'] };
  server.create(PODS, { metadata, spec: { containers: [{ name: 'a', image: 'a' }] } } as Pod);
  if (row.isDeleted) await tools.api.delete(PODS, LEASE);
  await clock.advance(5_000);
  await done;
  expect(gated()).toBe(row.left);
});

test('retries a Pod that changed after it was listed', async () => {
  const { server, tools } = setUp(1);
  const change = { metadata: { labels: { a: 'b' } } };
  const isStillWanted = () => {
    server.patch(PODS, { namespace: 'team', name: 'pod-0' }, 'merge', change);
    return Promise.resolve(true);
  };
  expect(await ungatePods(tools, { cause: '', isStillWanted })).toEqual({
    ungated: 1,
    failures: [],
  });
});

test('the command needs an action, and --now works in the Pod of the watchdog', () => {
  expect(parseUngateFlags([])).toMatchObject({ refusal: expect.stringContaining('give --list') });
  const parsed = parseUngateFlags(['--now'], { MEZZO_UNGATE_AFTER_SECONDS: '300' });
  expect(parsed).toMatchObject({ value: { afterSeconds: undefined } });
});

test('one operator without a node loses its requests while none leads, and gets them back once it runs', async () => {
  const { clock, server, watch, renew } = setUp(0);
  const requests = { cpu: '200m', memory: '512Mi' };
  const refused = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
  const keys = ['one', 'two'].map((name) => ({ namespace: LEASE.namespace, name }));
  const setStatus = (at: number, status: object) =>
    server.patch(PODS, keys[at] ?? LEASE, 'merge', { status }, { subresource: 'status' });
  for (const [at, key] of keys.entries()) {
    const metadata = { ...key, labels: { 'app.kubernetes.io/component': 'operator' } };
    const containers = [{ name: 'operator', image: 'mezzo', resources: { requests } }];
    server.create(PODS, { metadata, spec: { containers } } as Pod);
    setStatus(at, { phase: 'Pending', conditions: refused });
  }
  const asked = () =>
    keys.map((key) => (server.get(PODS, key) as Pod).spec.containers[0]?.resources?.requests);
  watch();
  await clock.advance(55_000);
  expect(asked()).toEqual([requests, requests]);
  await clock.advance(30_000);
  setStatus(0, { conditions: [] });
  await clock.advance(30_000);
  expect(asked()).toEqual([{ cpu: '0', memory: '0' }, requests]);
  setStatus(0, { phase: 'Running' });
  renew();
  await clock.advance(10_000);
  expect(asked()).toEqual([requests, requests]);
});

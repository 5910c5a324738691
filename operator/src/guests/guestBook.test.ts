import { expect, test } from '@jest/globals';
import { ADMISSION_GATE, ADMITTED_AS } from '../../../common/model/guest.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { NAMESPACES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { namespaceIn, type OwnedShape, ownedPod } from '../../../test/support/ownedPod.ts';
import { ledgerOf } from '../capacity/ledger.ts';

function admittedNamespace() {
  const all = new OperatorWorld(new FakeClock());
  all.api.create(NAMESPACES, namespaceIn('eng', { admits: true }));
  all.make(ROLES, 'eng', { path: 'eng' });
  all.make(ROLES, 'eng-web', { path: 'eng/web' });
  const cached = (name: string) => all.world.pods.get({ namespace: 'apps', name }) as Pod;
  const add = (name: string, shape: OwnedShape, annotations: Record<string, string> = {}) => {
    const pod = ownedPod(name, shape);
    all.pod({ ...pod, metadata: { ...pod.metadata, annotations } });
    return cached(name).guest;
  };
  return { all, add, cached, charged: () => ledgerOf(all.world.pods.list(), []).tasks };
}

const GATED = { gates: [ADMISSION_GATE] };
const prefixed = (settings: object) =>
  Object.fromEntries(
    Object.entries(settings).map(([key, text]) => [`mezzo.dev/${key}`, `${text}`]),
  );

test.each<[object, string]>([
  [{ tier: 'Production' }, 'must be one of production, preemptible, revocable'],
  [{ priority: '-1' }, 'must be a whole number from 0 to 1000000'],
  [{ 'gang-size': '1e3' }, 'must be a whole number from 1 to 5000'],
  [{ 'gang-size': '5001' }, 'must be a whole number from 1 to 5000'],
  [{ 'gang-size': '2', children: '2' }, 'cannot be combined'],
  [{ 'child-requests': 'cpu=1' }, 'has no effect without mezzo.dev/children'],
  [{ children: '1', 'child-requests': 'cpu=1,memroy=1Gi' }, 'must be requests such as'],
  [{ children: '1', 'child-requests': 'memory=1GB' }, 'must be requests such as'],
  [
    { children: '1', 'child-requests': Array.from({ length: 33 }, (_, at) => `a.io/r${at}=1`) },
    'for at most 32 resources',
  ],
  [{ gangSize: '2' }, 'is no setting, but mezzo.dev/gang-size is'],
  [{ 'revocable-cpu': '300' }, 'belongs in the limits of a container'],
  [{ role: '*' }, 'which has its own roles: eng; name one of them'],
])('refuses %j', (settings, message) => {
  const guest = admittedNamespace().add('web', GATED, prefixed(settings));
  expect(guest?.fault?.message).toContain(message);
});

test('reads the size of children with spaces and a final line break', () => {
  const settings = { children: '2\n', 'child-requests': 'cpu = 0.7, memory=1Ki\n' };
  const guest = admittedNamespace().add('web', GATED, prefixed(settings));
  expect(guest?.gang).toEqual({ size: 3, childResources: { cpus: 700, mem: 1024 } });
});

test('a Pod gets the role of its parent, even if it is listed first', () => {
  const { add, cached } = admittedNamespace();
  expect(add('executor', { ...GATED, owner: 'Pod/driver' })?.role).toBe('eng');
  add('driver', { owner: '', labels: prefixed({ role: 'eng.web' }) });
  expect(cached('executor').guest?.role).toBe('eng/web');
});

test('annotations that were copied from another Pod change nothing in the charge', () => {
  const { add, charged } = admittedNamespace();
  const at = '2026-01-01T00:00:00Z';
  const terms = {
    uid: 'other',
    role: 'eng/web',
    tier: 'production',
    priority: 0,
    set: 'a',
    instance: 0,
    at,
  };
  add(
    'copy',
    {},
    {
      [ADMITTED_AS]: JSON.stringify(terms),
      [ANNOTATION.lost]: at,
      [ANNOTATION.reserved]: '{"cpus":"1"}',
    },
  );
  expect(charged().map(({ role, reserved }) => [role, reserved])).toEqual([['eng', {}]]);
});

test('a deleted Pod on a dead node no longer counts in its role', () => {
  const { all, add, cached, charged } = admittedNamespace();
  const node = all.node('node-1', { cpu: '2' });
  add('web', {});
  all.api.delete(PODS, cached('web').metadata);
  expect(charged()).toHaveLength(1);
  const dead = { ...node, status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } };
  all.api.update(NODES, dead, { subresource: 'status' });
  expect(charged()).toEqual([]);
});

test('a Pod that was created with its node is not evicted, as its replacement would have no gate', async () => {
  const { all, add, cached } = admittedNamespace();
  add('scheduled', { gates: [] });
  await all.kube.bind(cached('scheduled').metadata, 'node-1');
  expect([add('pinned', {})?.isEvictable, cached('scheduled').guest?.isEvictable]).toEqual([
    false,
    true,
  ]);
});

import { expect, test } from '@jest/globals';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, type AdhocJobObject, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob } from './controllers.ts';
import { type GuestPlan, guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const FAIR = { jobOrder: 'fair', userLabel: 'user' };
const GANG = { annotations: { 'mezzo.dev/gang-size': '2' } };

interface Plan {
  /** What tells the users apart. */
  readonly by: 'namespace' | 'Pod label' | 'job label';
  readonly kind?: 'Job' | 'AdhocJob';
  readonly nodes?: readonly number[];
  readonly limits?: { readonly team: number };
  readonly pods?: number;
  readonly pod?: GuestPlan;
  readonly role?: object;
}

/** User `a` has submitted more jobs than the front of a backlog has, and `b` then three. */
async function withTwoUsers({ by, kind, nodes = [1], limits, pods = 1, pod, role = FAIR }: Plan) {
  const world = await GuestWorld.start({ nodes, limits: limits ?? {}, roles: { team: role } });
  const started = new Set<string>();
  world.api.onCommit(({ ref, change }) => {
    const { metadata, spec } = change.object as Pod;
    if (ref.plural === 'pods' && spec.nodeName) started.add(metadata.labels?.['app'] ?? '');
  });
  for (const [user, count] of Object.entries({ a: 14, b: 3 })) {
    const namespace = by === 'namespace' ? user : 'team';
    world.namespace(namespace, 'team', 'admitted');
    for (let at = 0; at < count; at++) {
      const name = `${user}${10 + at}`;
      const metadata = { namespace, name, labels: by === 'job label' ? { user } : {} };
      const plan = { runSeconds: 20, ...pod, labels: by === 'Pod label' ? { user } : {} };
      const spec = {
        role: 'team',
        instances: pods,
        maxRunSeconds: 90,
        podTemplate: guestTemplate(name, plan),
      };
      const object = { metadata, spec: kind === 'AdhocJob' ? spec : { parallelism: pods } };
      world.api.create(kind === 'AdhocJob' ? ADHOC_JOBS : BATCH_JOBS, object);
      if (kind !== 'AdhocJob') world.run(BatchJob, `${namespace}/${name}`, pods, plan);
    }
    await world.pass(4);
  }
  const usersOfFirst = async (count: number): Promise<string> => {
    await world.until(() => started.size >= count, 400);
    return Array.from(started, (name) => name[0])
      .join('')
      .slice(0, count);
  };
  return { world, usersOfFirst };
}

test.each<Plan>([
  { by: 'namespace' },
  { by: 'Pod label' },
  { by: 'job label' },
  { by: 'namespace', kind: 'AdhocJob' },
  { by: 'Pod label', kind: 'AdhocJob' },
  { by: 'job label', kind: 'AdhocJob' },
  { by: 'job label', nodes: [8], limits: { team: 1 } },
  { by: 'job label', nodes: [1, 1], pods: 2, pod: GANG },
  { by: 'namespace', nodes: [8], limits: { team: 2 }, pods: 2, pod: GANG },
])('with room for one job, two users start equally many: %j', async (plan) => {
  const { usersOfFirst } = await withTwoUsers(plan);
  expect(await usersOfFirst(4)).toMatch(/^ab(ab|ba)$/);
});

test('the label has no effect without jobOrder: fair', async () => {
  const { usersOfFirst } = await withTwoUsers({ by: 'Pod label', role: { userLabel: 'user' } });
  expect(await usersOfFirst(3)).toBe('aaa');
});

test.each([{}, { pods: 2, pod: GANG }])(
  'two users divide the room that comes free at once: %j',
  async (plan) => {
    const { world, usersOfFirst } = await withTwoUsers({
      by: 'Pod label',
      nodes: [plan.pods ?? 1],
      ...plan,
      pod: { ...plan.pod, runSeconds: 600 },
    });
    world.apply({ kind: 'node', name: 'new', cpus: 3 * (plan.pods ?? 1) });
    expect((await usersOfFirst(4)).match(/b/g)).toHaveLength(2);
  },
);

test('room is gathered for the user who holds least', async () => {
  const pod = { runSeconds: 60 };
  const { world, usersOfFirst } = await withTwoUsers({ by: 'namespace', kind: 'AdhocJob', pod });
  const first = () => world.api.get(ADHOC_JOBS, { namespace: 'b', name: 'b10' }) as AdhocJobObject;
  await world.until(() => first().status?.gathering !== undefined, 40);
  expect(await usersOfFirst(4)).toBe('abab');
});

test('a new leader knows the user of a running Job', async () => {
  const { world, usersOfFirst } = await withTwoUsers({ by: 'job label', pod: { runSeconds: 28 } });
  world.replaceLeader();
  expect(await usersOfFirst(2)).toBe('ab');
});

test('a change of the Role applies to the jobs that exist, and to their positions', async () => {
  const { world, usersOfFirst } = await withTwoUsers({
    by: 'job label',
    role: {},
    pod: { runSeconds: 28 },
  });
  world.api.patch(ROLES, { name: 'team' }, 'merge', { spec: FAIR });
  await world.pass(15);
  expect(
    world
      .podSets('team')
      .slice(-3)
      .map(({ pending }) => pending?.position),
  ).toEqual([1, 2, 3]);
  expect(await usersOfFirst(2)).toBe('ab');
});

test('a gang that has waited longer gathers no room ahead of the user who is next', async () => {
  const pod = { ...GANG, runSeconds: 60 };
  const { usersOfFirst } = await withTwoUsers({ by: 'namespace', nodes: [1, 1], pods: 2, pod });
  expect(await usersOfFirst(2)).toBe('ab');
});

test('a new leader divides free room, although the owners of one role take longer to read', async () => {
  const world = new GuestWorld({ nodes: [4, 4], roles: { team: FAIR, other: {} } });
  const job = { metadata: { namespace: 'team', name: 'slow' }, spec: { parallelism: 8 } };
  world.api.create(BATCH_JOBS, job);
  const slow = world.run(BatchJob, 'team/slow', 8);
  world.service('quick', 'other', 8);
  await world.pass(1);
  world.network.webhook = { calls: /^get jobs/, delayMs: 200, fails: false };
  world.startOperator();
  await world.pass(10);
  expect([slow.running.length, world.runningTasks('quick').length]).toEqual([4, 4]);
});

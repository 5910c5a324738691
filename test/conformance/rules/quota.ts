import { expectEqual, expectThat } from '../mismatch.ts';
import { ask } from '../operatorClient.ts';
import { askAgain, type Context, type Rule } from '../rule.ts';
import { amountOf, type Session, scalar } from '../session.ts';
import type { Json } from '../wire/protobuf.ts';
import { listOf } from './reads.ts';

/** Returns the top-level role, because Mesos masters reject quota on nested roles. */
const topOf = (c: Context): string => c.roles[0].split('/')[0] ?? '';

const valueOf = (amounts: unknown, name: string): number | undefined =>
  (amounts as { readonly [name: string]: { readonly value: number } } | undefined)?.[name]?.value;

async function configOf(c: Context, role: string): Promise<Json | undefined> {
  const reply = (await ask(c, 'GET_QUOTA'))['get_quota'] as Json;
  const configs = listOf((reply['status'] as Json | undefined)?.['configs']);
  return configs.find((quotaConfig) => quotaConfig['role'] === role);
}

const setQuota = (c: Context, config: Json, more: Json = {}): Promise<Json> =>
  ask(c, 'UPDATE_QUOTA', { quota_configs: [{ role: topOf(c), ...config }], ...more });

/** Runs the body, and then restores the quota of the suite's role. */
async function restoring(c: Context, body: () => Promise<void>): Promise<void> {
  const before = (await configOf(c, topOf(c))) ?? {};
  try {
    await body();
  } finally {
    await setQuota(c, before, { force: true });
  }
}

const amounts = (cpus: number): Json => ({ cpus: { value: cpus } });

const guarantee = (c: Context, cpus: number): Json => ({
  quota_request: { role: topOf(c), guarantee: [scalar('cpus', cpus)] },
});

async function weightOf(c: Context, role: string): Promise<number> {
  const reply = (await ask(c, 'GET_WEIGHTS'))['get_weights'] as Json;
  const info = listOf(reply['weight_infos']).find((weightInfo) => weightInfo['role'] === role);
  return Number(info?.['weight'] ?? 1);
}

const setWeight = (c: Context, role: string, weight: number): Promise<Json> =>
  ask(c, 'UPDATE_WEIGHTS', { weight_infos: [{ role, weight }] });

/** Changes a role's weight while the body runs. */
async function weighing(
  c: Context,
  role: string,
  weight: number,
  body: () => Promise<void>,
): Promise<void> {
  const before = await weightOf(c, role);
  await setWeight(c, role, weight);
  try {
    await body();
  } finally {
    await setWeight(c, role, before);
  }
}

const BAD_QUOTAS: readonly (readonly [string, string, (c: Context) => Json])[] = [
  [
    'guarantee-above-limit',
    'a guarantee above its limit',
    (c) => ({ role: topOf(c), guarantees: amounts(2), limits: amounts(1) }),
  ],
  [
    'guarantee-above-cluster',
    'a guarantee that all agents together do not have',
    (c) => ({ role: topOf(c), guarantees: amounts(1e9) }),
  ],
  ['huge', 'a limit beyond 10^12', (c) => ({ role: topOf(c), limits: amounts(1e13) })],
  ['negative', 'a negative limit', (c) => ({ role: topOf(c), limits: amounts(-1) })],
  ['role', 'an invalid role', () => ({ role: '/x', limits: amounts(1) })],
];

const BAD_WEIGHTS: readonly (readonly [string, string, (c: Context) => Json])[] = [
  ['zero', 'a weight of 0', (c) => ({ role: c.roles[1], weight: 0 })],
  ['negative', 'a negative weight', (c) => ({ role: c.roles[1], weight: -1 })],
  ['role', 'an invalid role', () => ({ role: 'a//b', weight: 2 })],
];

const offeredCpus = (session: Session): number =>
  session.offers.reduce((sum, candidate) => sum + amountOf(candidate, 'cpus'), 0);

/** §2.7: setting weights and quota through the operator API, and their effects on frameworks. */
export const QUOTA_RULES: readonly Rule[] = [
  {
    id: '2.13/update-weights',
    title: 'UPDATE_WEIGHTS is answered 200, and GET_WEIGHTS returns the weight',
    wires: ['json'],
    everywhere: true,
    run: (c) =>
      weighing(c, c.roles[0], 2.5, () =>
        askAgain(async () => expectEqual('weight', await weightOf(c, c.roles[0]), 2.5)),
      ),
  },
  ...BAD_WEIGHTS.map(
    ([name, what, info]): Rule => ({
      id: `2.13/update-weights-${name}`,
      title: `UPDATE_WEIGHTS with ${what} is refused with 400, and changes nothing`,
      wires: ['json'],
      everywhere: true,
      async run(c) {
        const before = await weightOf(c, c.roles[0]);
        const good = { role: c.roles[0], weight: before + 1 };
        await ask(c, 'UPDATE_WEIGHTS', { weight_infos: [good, info(c)] }, 400);
        expectEqual('weight', await weightOf(c, c.roles[0]), before);
      },
    }),
  ),
  {
    id: '2.13/update-weights-rescinds',
    title: 'offers are rescinded when the weight of another role with a framework is raised',
    wires: ['json'],
    offers: true,
    everywhere: true,
    async run(c) {
      const session = await c.subscribe(c.multiRole({ roles: [c.roles[0]] }));
      const offer = await session.offer();
      await c.subscribe(c.multiRole({ roles: [c.roles[1]] }));
      await weighing(c, c.roles[1], 8, async () => {
        await session.next('RESCIND', (event) => event.rescind?.offer_id.value === offer.id.value);
      });
    },
  },
  {
    id: '2.13/update-quota',
    title: 'UPDATE_QUOTA is answered 200, GET_QUOTA returns it, and an empty one removes it',
    wires: ['json'],
    everywhere: true,
    run: (c) =>
      restoring(c, async () => {
        await setQuota(c, { guarantees: amounts(0.1), limits: amounts(1e6) });
        await askAgain(async () => {
          const config = await configOf(c, topOf(c));
          expectEqual('guarantee of cpus', valueOf(config?.['guarantees'], 'cpus'), 0.1);
          expectEqual('limit of cpus', valueOf(config?.['limits'], 'cpus'), 1e6);
        });
        await setQuota(c, {});
        await askAgain(async () => {
          const limits = (await configOf(c, topOf(c)))?.['limits'];
          expectEqual('limit of cpus', valueOf(limits, 'cpus'), undefined);
        });
      }),
  },
  ...BAD_QUOTAS.map(
    ([name, what, config]): Rule => ({
      id: `2.13/update-quota-${name}`,
      title: `UPDATE_QUOTA with ${what} is refused with 400`,
      wires: ['json'],
      everywhere: true,
      run: (c) =>
        restoring(c, async () => {
          await ask(c, 'UPDATE_QUOTA', { quota_configs: [config(c)] }, 400);
        }),
    }),
  ),
  {
    id: '2.13/update-quota-consumed',
    title: 'a limit below what the role consumes is refused with 400, unless it is forced',
    wires: ['json'],
    offers: true,
    everywhere: true,
    run: (c) =>
      restoring(c, async () => {
        const session = await c.subscribe(c.multiRole({ roles: [c.roles[0]] }));
        await session.runOne('consumes');
        const low = { quota_configs: [{ role: topOf(c), limits: amounts(0.05) }] };
        await ask(c, 'UPDATE_QUOTA', low, 400);
        await ask(c, 'UPDATE_QUOTA', { ...low, force: true });
      }),
  },
  {
    id: '2.13/update-quota-limits-offers',
    title: 'a limit rescinds offers that exceed it and caps later offers until it is removed',
    wires: ['json'],
    offers: true,
    everywhere: true,
    run: (c) =>
      restoring(c, async () => {
        const session = await c.subscribe(c.multiRole({ roles: [c.roles[0]] }));
        const offer = await session.offer({ cpus: 0.5 });
        await setQuota(c, { limits: amounts(0.25) });
        await session.next(
          'RESCIND',
          (received) => received.rescind?.offer_id.value === offer.id.value,
        );
        await session.collect(1_500);
        const cpus = offeredCpus(session);
        expectThat('offers of at most 0.25 cpus in all', cpus <= 0.25, cpus);
        await setQuota(c, {});
        await session.offer({ cpus: 0.3 });
      }),
  },
  {
    id: '2.13/set-quota',
    title: 'SET_QUOTA and REMOVE_QUOTA are answered 200 the first time and 400 when repeated',
    wires: ['json'],
    everywhere: true,
    run: (c) =>
      restoring(c, async () => {
        await setQuota(c, {}, { force: true });
        await ask(c, 'SET_QUOTA', guarantee(c, 0.1));
        await askAgain(async () => {
          const config = await configOf(c, topOf(c));
          expectEqual('guarantee of cpus', valueOf(config?.['guarantees'], 'cpus'), 0.1);
          expectEqual('limit of cpus', valueOf(config?.['limits'], 'cpus'), 0.1);
        });
        await ask(c, 'SET_QUOTA', guarantee(c, 0.2), 400);
        await ask(c, 'REMOVE_QUOTA', { role: topOf(c) });
        await askAgain(async () => {
          await ask(c, 'REMOVE_QUOTA', { role: topOf(c) }, 400);
        });
      }),
  },
  {
    id: '2.13/set-quota-above-cluster',
    title: 'SET_QUOTA of more than all agents have is refused with 409',
    wires: ['json'],
    everywhere: true,
    run: (c) =>
      restoring(c, async () => {
        await setQuota(c, {}, { force: true });
        await ask(c, 'SET_QUOTA', guarantee(c, 1e9), 409);
      }),
  },
];

import { expectEqual } from '../mismatch.ts';
import { ask } from '../operatorClient.ts';
import type { Context, Rule } from '../rule.ts';
import { type Offer, type Resource, type Session, scalar, uniqueId } from '../session.ts';
import type { Json } from '../wire/protobuf.ts';
import { declineAll } from './filters.ts';
import { marked, reservedOf, reserver, volumeOf } from './operations.ts';

/** Returns a resource as the operator API expects it, without `allocation_info`. */
const named = (resource: Json): Json => ({ ...resource, allocation_info: undefined });
const reserved = (c: Context, name: string, value: number, more: Json = {}): Json =>
  named(reservedOf(c, name, value, more));
const volume = (c: Context, id: string, value: number): Json => named(volumeOf(c, id, value));

type Call = 'RESERVE_RESOURCES' | 'UNRESERVE_RESOURCES' | 'CREATE_VOLUMES' | 'DESTROY_VOLUMES';
const LISTS: Readonly<Record<Call, string>> = {
  RESERVE_RESOURCES: 'resources',
  UNRESERVE_RESOURCES: 'resources',
  CREATE_VOLUMES: 'volumes',
  DESTROY_VOLUMES: 'volumes',
};

const order = (
  c: Context,
  type: Call,
  { agent_id }: Pick<Offer, 'agent_id'>,
  list: readonly Json[],
  expected = 202,
): Promise<Json> => ask(c, type, { agent_id, [LISTS[type]]: list }, expected);

/**
 * Runs the body. If the body fails before it has released its reservation on the agent, releases
 * that reservation.
 */
async function reserving(
  c: Context,
  agent: Offer,
  resources: readonly Json[],
  body: () => Promise<void>,
): Promise<void> {
  await order(c, 'RESERVE_RESOURCES', agent, resources);
  const unreserve = (): Promise<Json> => order(c, 'UNRESERVE_RESOURCES', agent, resources);
  try {
    await body();
  } catch (error) {
    // Ignore clean-up errors so that the original error is reported.
    await unreserve().catch(() => undefined);
    throw error;
  }
  await unreserve();
}

/**
 * The timeout is long because, on a small cluster, another framework may get the agent's offer
 * first.
 */
const OFFER_LIMIT_MS = 60_000;

/** Returns the agent's next offer whose marked resources satisfy `isWanted`. */
const offerWhere = (
  c: Context,
  session: Session,
  { agent_id }: Offer,
  name: string,
  isWanted: (marked: readonly Resource[]) => boolean,
): Promise<Offer> =>
  session.offer(
    {},
    OFFER_LIMIT_MS,
    (candidate) =>
      candidate.agent_id.value === agent_id.value && isWanted(marked(c, candidate, name)),
  );

const sized =
  (id: string, value: number) =>
  (all: readonly Resource[]): boolean =>
    all.some(
      (resource) => resource.disk?.persistence?.id === id && resource.scalar?.value === value,
    );

/** Calls that must be rejected regardless of the agent's resources. */
const REFUSED: readonly (readonly [string, string, Call, (c: Context) => Json])[] = [
  [
    'reserve-static',
    'a static reservation',
    'RESERVE_RESOURCES',
    (c) => reserved(c, 'cpus', 0.1, { reservations: [{ type: 'STATIC', role: c.roles[0] }] }),
  ],
  [
    'reserve-for-all',
    'a reservation for the role *',
    'RESERVE_RESOURCES',
    (c) => reserved(c, 'cpus', 0.1, { reservations: [{ type: 'DYNAMIC', role: '*' }] }),
  ],
  [
    'unreserve-unreserved',
    'resources without a reservation',
    'UNRESERVE_RESOURCES',
    () => scalar('cpus', 0.1),
  ],
  [
    'create-unreserved',
    'a volume on unreserved disk',
    'CREATE_VOLUMES',
    (c) => ({ ...volume(c, uniqueId('v'), 8), reservations: undefined }),
  ],
  [
    'create-without-persistence',
    'a volume without a persistence id',
    'CREATE_VOLUMES',
    (c) => reserved(c, 'disk', 8),
  ],
  [
    'destroy-unknown',
    'a volume that does not exist',
    'DESTROY_VOLUMES',
    (c) => volume(c, uniqueId('v'), 8),
  ],
];

/**
 * §2.8 and §2.13: reservations and volumes created through the operator API, and how frameworks see
 * them.
 */
export const OPERATOR_RESOURCE_RULES: readonly Rule[] = [
  ...REFUSED.map(
    ([name, what, type, resource]): Rule => ({
      id: `2.13/${name}`,
      title: `${type} of ${what} is refused with 400`,
      wires: ['json'],
      offers: true,
      async run(c) {
        const offer = await (await reserver(c)).offer();
        await order(c, type, offer, [resource(c)], 400);
      },
    }),
  ),
  ...(Object.keys(LISTS) as Call[]).map(
    (type): Rule => ({
      id: `2.13/${type.toLowerCase().replaceAll('_', '-')}-unknown-agent`,
      title: `${type} on an unknown agent is refused with 400`,
      wires: ['json'],
      async run(c) {
        const agent = { agent_id: { value: uniqueId('nowhere') } };
        const isVolume = LISTS[type] === 'volumes';
        const resource = isVolume ? volume(c, uniqueId('v'), 8) : reserved(c, 'cpus', 0.1);
        await order(c, type, agent, [resource], 400);
      },
    }),
  ),
  {
    id: '2.13/reserve-too-much',
    title: 'RESERVE_RESOURCES of more than is free is refused with 409',
    wires: ['json'],
    offers: true,
    async run(c) {
      const offer = await (await reserver(c)).offer();
      await order(c, 'RESERVE_RESOURCES', offer, [reserved(c, 'cpus', 1e6)], 409);
    },
  },
  {
    id: '2.13/reserve-resources',
    title:
      'RESERVE_RESOURCES is answered 202, and the role is offered the reservation until UNRESERVE_RESOURCES',
    wires: ['json'],
    offers: true,
    async run(c) {
      const session = await reserver(c);
      const before = await session.offer({ cpus: 0.25 });
      await reserving(c, before, [reserved(c, 'cpus', 0.25)], async () => {
        const offer = await offerWhere(c, session, before, 'cpus', (all) => all.length > 0);
        const [resource] = marked(c, offer, 'cpus');
        expectEqual('reserved cpus', resource?.scalar?.value, 0.25);
        expectEqual('role', resource?.reservations?.at(-1)?.role, c.roles[0]);
      });
      await offerWhere(c, session, before, 'cpus', (all) => all.length === 0);
    },
  },
  {
    id: '2.13/reserve-kept-from-others',
    title: 'resources reserved for one role by RESERVE_RESOURCES are not offered to another role',
    wires: ['json'],
    offers: true,
    async run(c) {
      const session = await reserver(c);
      const before = await session.offer({ cpus: 0.25 });
      await reserving(c, before, [reserved(c, 'cpus', 0.25)], async () => {
        const offer = await offerWhere(c, session, before, 'cpus', (all) => all.length > 0);
        // Without SUPPRESS, this framework would be offered the agent again and withhold it from
        // the other framework.
        await session.ok('SUPPRESS');
        await declineAll(session, offer, { refuse_seconds: 5 });
        const other = await c.subscribe(c.multiRole({ roles: [c.roles[1]] }));
        // On a full agent, the reserved CPUs may be almost the only free resources.
        const theirs = await other.offer({}, OFFER_LIMIT_MS);
        expectEqual('reserved cpus in it', marked(c, theirs, 'cpus').length, 0);
      });
    },
  },
  {
    id: '2.13/volumes',
    title:
      'CREATE_VOLUMES, GROW_VOLUME, SHRINK_VOLUME and DESTROY_VOLUMES are answered 202, and offers show the volume as it is',
    wires: ['json'],
    offers: true,
    async run(c) {
      const session = await reserver(c);
      const before = await session.offer({ disk: 32 });
      const { agent_id } = before;
      const id = uniqueId('volume');
      await reserving(c, before, [reserved(c, 'disk', 32)], async () => {
        const offer = await offerWhere(c, session, before, 'disk', (all) => all.length > 0);
        // Use the reservation from the offer, because the master may have added the principal to
        // it.
        const { reservations } = marked(c, offer, 'disk')[0] ?? {};
        const sizedVolume = (size: number): Json => ({ ...volume(c, id, size), reservations });
        await order(c, 'CREATE_VOLUMES', before, [sizedVolume(16)]);
        await offerWhere(c, session, before, 'disk', sized(id, 16));
        const addition = reserved(c, 'disk', 8, { reservations });
        await ask(c, 'GROW_VOLUME', { agent_id, volume: sizedVolume(16), addition }, 202);
        await offerWhere(c, session, before, 'disk', sized(id, 24));
        const subtract = { value: 4 };
        await ask(c, 'SHRINK_VOLUME', { agent_id, volume: sizedVolume(24), subtract }, 202);
        await offerWhere(c, session, before, 'disk', sized(id, 20));
        await order(c, 'DESTROY_VOLUMES', before, [sizedVolume(20)]);
        await offerWhere(c, session, before, 'disk', (all) =>
          all.every((resource) => resource.disk === undefined),
        );
      });
    },
  },
];

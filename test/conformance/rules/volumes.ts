import { expectEqual, expectThat } from '../mismatch.ts';
import { askAgain, type Context, type Rule } from '../rule.ts';
import {
  type Offer,
  type OperationStatus,
  type Resource,
  type Session,
  scalar,
  task,
  uniqueId,
} from '../session.ts';
import type { Json } from '../wire/protobuf.ts';
import { declineAll } from './filters.ts';
import { marked, operation, reserve, reservedOf, reserver, volumeOf } from './operations.ts';

const SHARED = { shared: {} };

/** Subscribes a single-role framework that can be offered shared volumes. */
const sharer = (c: Context): Promise<Session> =>
  c.subscribe(
    c.multiRole({
      roles: [c.roles[0]],
      capabilities: [
        'MULTI_ROLE',
        'RESERVATION_REFINEMENT',
        'PARTITION_AWARE',
        'SHARED_RESOURCES',
      ].map((type) => ({ type })),
    }),
  );

const sharedVolume = (c: Context, id: string, value: number): Json => ({
  ...volumeOf(c, id, value),
  ...SHARED,
});

const isVolume =
  (id: string) =>
  (resource: Resource): boolean =>
    resource.disk?.persistence?.id === id;

/**
 * Returns the next offer that contains the volume. Offers without it are declined, because a small
 * volume alone may be below the master's minimum offer size.
 */
async function offered(c: Context, session: Session, id: string): Promise<Offer> {
  const holds = (candidate: Offer): boolean => marked(c, candidate, 'disk').some(isVolume(id));
  return await askAgain(async () => {
    const other = session.offers.some(holds) ? undefined : session.offers.shift();
    if (other !== undefined) await declineAll(session, other, { refuse_seconds: 0 });
    return await session.offer({}, 5_000, holds);
  });
}

/** Requests one operation on an offer and waits for its result. */
async function outcome(
  session: Session,
  offer: Offer,
  type: string,
  body: Json,
): Promise<OperationStatus> {
  const id = uniqueId('op');
  await session.accept([offer], [operation(type, body, id)], 0);
  return await session.operation(id);
}

/**
 * Reserves disk and creates a volume on it. Returns the resource by which later operations refer to
 * the volume.
 */
async function made(
  c: Context,
  session: Session,
  reserved: number,
  size: number,
  more: Json = {},
): Promise<{ readonly id: string; readonly volume: Json }> {
  const offer = await reserve(c, session, 'disk', reserved);
  const id = uniqueId('volume');
  const volume = { ...volumeOf(c, id, size), ...more };
  await session.accept([offer], [operation('CREATE', { volumes: [volume] })], 0);
  return { id, volume };
}

/** Destroys the volume and releases its reservation. */
async function release(
  c: Context,
  session: Session,
  id: string,
  volume: Json,
  reserved: number,
): Promise<void> {
  await session.accept(
    [await offered(c, session, id)],
    [
      operation('DESTROY', { volumes: [volume] }),
      operation('UNRESERVE', { resources: [reservedOf(c, 'disk', reserved)] }),
    ],
    0,
  );
}

const refusedWith = (status: OperationStatus): void => {
  expectEqual('state', status.state, 'OPERATION_ERROR');
  expectThat('a message that says why', (status.message ?? '').length > 10, status);
};

/** Operations that must be rejected for a 16 MB volume in a 32 MB reservation. */
const REFUSED: readonly (readonly [
  string,
  string,
  string,
  (c: Context, volume: Json, id: string) => Json,
])[] = [
  [
    'create-same-id',
    'CREATE of a persistence id that is in use on the agent',
    'CREATE',
    (c, _volume, id) => ({ volumes: [volumeOf(c, id, 8)] }),
  ],
  [
    'create-read-only',
    'CREATE of a read-only volume',
    'CREATE',
    (c) => ({
      volumes: [
        reservedOf(c, 'disk', 8, {
          disk: {
            persistence: { id: uniqueId('v') },
            volume: { container_path: 'data', mode: 'RO' },
          },
        }),
      ],
    }),
  ],
  [
    'create-host-path',
    'CREATE of a volume with a path of the host',
    'CREATE',
    (c) => ({
      volumes: [
        reservedOf(c, 'disk', 8, {
          disk: {
            persistence: { id: uniqueId('v') },
            volume: { container_path: 'data', host_path: '/etc', mode: 'RW' },
          },
        }),
      ],
    }),
  ],
  [
    'create-shared-unable',
    'CREATE of a shared volume by a framework without SHARED_RESOURCES',
    'CREATE',
    (c) => ({ volumes: [sharedVolume(c, uniqueId('v'), 8)] }),
  ],
  [
    'destroy-other-size',
    'DESTROY of a volume under another size',
    'DESTROY',
    (c, _volume, id) => ({ volumes: [volumeOf(c, id, 15)] }),
  ],
  [
    'grow-too-much',
    'GROW_VOLUME by more than is reserved',
    'GROW_VOLUME',
    (c, volume) => ({ volume, addition: reservedOf(c, 'disk', 17) }),
  ],
  [
    'grow-unreserved',
    'GROW_VOLUME by disk that is not reserved',
    'GROW_VOLUME',
    (c, volume) => ({
      volume,
      addition: scalar('disk', 1, { allocation_info: { role: c.roles[0] } }),
    }),
  ],
  [
    'shrink-to-nothing',
    'SHRINK_VOLUME by the whole size',
    'SHRINK_VOLUME',
    (_c, volume) => ({ volume, subtract: { value: 16 } }),
  ],
  [
    'unreserve-under-volume',
    'UNRESERVE of disk that a volume has',
    'UNRESERVE',
    (c) => ({ resources: [reservedOf(c, 'disk', 32)] }),
  ],
];

/** §1.12: persistent volumes, shared volumes (§2.11), and tasks that use them. */
export const VOLUME_RULES: readonly Rule[] = [
  ...REFUSED.map(
    ([name, what, type, body]): Rule => ({
      id: `1.12/${name}`,
      title: `${what} becomes OPERATION_ERROR, and the volume stays`,
      offers: true,
      async run(c) {
        const session = await reserver(c);
        const { id, volume } = await made(c, session, 32, 16);
        const offer = await offered(c, session, id);
        refusedWith(await outcome(session, offer, type, body(c, volume, id)));
        await release(c, session, id, volume, 32);
      },
    }),
  ),
  {
    id: '1.12/volume-held',
    title: 'a volume that a task holds is not offered, and is offered again when the task ended',
    offers: true,
    async run(c) {
      const session = await reserver(c);
      const { id, volume } = await made(c, session, 16, 16);
      const offer = await offered(c, session, id);
      const name = uniqueId('holder');
      const resources = [scalar('cpus', 0.1), scalar('mem', 32), volume];
      await session.launch(offer, task(name, offer, { resources }));
      await session.follow(name, 'TASK_RUNNING');
      const meanwhile = await session.offer(
        { cpus: 0.1 },
        20_000,
        (candidate) => candidate.agent_id.value === offer.agent_id.value,
      );
      expectEqual('volumes on offer', marked(c, meanwhile, 'disk').length, 0);
      await session.ok('DECLINE', { offer_ids: [meanwhile.id], filters: { refuse_seconds: 0 } });
      await session.ok('KILL', { task_id: { value: name } });
      await session.follow(name, 'TASK_KILLED');
      await release(c, session, id, volume, 16);
    },
  },
  {
    id: '1.12/volume-whole',
    title: 'a task that asks for a part of a volume becomes TASK_ERROR',
    offers: true,
    async run(c) {
      const session = await reserver(c);
      const { id, volume } = await made(c, session, 16, 16);
      const offer = await offered(c, session, id);
      const name = uniqueId('part');
      const resources = [scalar('cpus', 0.1), scalar('mem', 32), volumeOf(c, id, 8)];
      await session.launch(offer, task(name, offer, { resources }));
      expectEqual('state', (await session.update(name)).state, 'TASK_ERROR');
      await release(c, session, id, volume, 16);
    },
  },
  {
    id: '1.12/create-then-launch',
    title: 'RESERVE, CREATE and a LAUNCH on the volume work in one ACCEPT',
    offers: true,
    async run(c) {
      const session = await reserver(c);
      const offer = await session.offer({ cpus: 0.1, mem: 32, disk: 16 });
      const id = uniqueId('volume');
      const volume = volumeOf(c, id, 16);
      const name = uniqueId('holder');
      const resources = [scalar('cpus', 0.1), scalar('mem', 32), volume];
      await session.accept(
        [offer],
        [
          operation('RESERVE', { resources: [reservedOf(c, 'disk', 16)] }),
          operation('CREATE', { volumes: [volume] }),
          operation('LAUNCH', { task_infos: [task(name, offer, { resources })] }),
        ],
        0,
      );
      await session.follow(name, 'TASK_RUNNING');
      await session.ok('KILL', { task_id: { value: name } });
      await session.follow(name, 'TASK_KILLED');
      await release(c, session, id, volume, 16);
    },
  },
  {
    id: '1.12/shared-volume',
    title:
      'a shared volume is offered again while a task holds it, keeps its size, and can be destroyed once no task holds it',
    offers: true,
    async run(c) {
      const session = await sharer(c);
      const { id, volume } = await made(c, session, 16, 8, SHARED);
      const offer = await offered(c, session, id);
      const name = uniqueId('holder');
      const resources = [scalar('cpus', 0.1), scalar('mem', 32), volume];
      await session.launch(offer, task(name, offer, { resources }));
      await session.follow(name, 'TASK_RUNNING');
      const again = await offered(c, session, id);
      const [shown] = marked(c, again, 'disk').filter(isVolume(id));
      expectThat(
        'the mark of a shared resource',
        JSON.stringify(shown).includes('"shared"'),
        shown,
      );
      refusedWith(
        await outcome(session, again, 'GROW_VOLUME', {
          volume,
          addition: reservedOf(c, 'disk', 1),
        }),
      );
      const held = await offered(c, session, id);
      refusedWith(await outcome(session, held, 'DESTROY', { volumes: [volume] }));
      await session.ok('KILL', { task_id: { value: name } });
      await session.follow(name, 'TASK_KILLED');
      await release(c, session, id, volume, 16);
    },
  },
  {
    id: '1.12/shared-volume-hidden',
    title: 'a shared volume is hidden from a framework without SHARED_RESOURCES',
    offers: true,
    async run(c) {
      const session = await sharer(c);
      const { id, volume } = await made(c, session, 16, 8, SHARED);
      const offer = await offered(c, session, id);
      const other = await reserver(c);
      // Without SUPPRESS, this framework could be offered the agent again and withhold it from the
      // other framework.
      await session.ok('SUPPRESS');
      await declineAll(session, offer);
      const theirs = await other.offer(
        {},
        20_000,
        (candidate) => marked(c, candidate, 'disk').length > 0,
      );
      expectEqual(
        'volumes in it',
        marked(c, theirs, 'disk').filter((resource) => resource.disk !== undefined).length,
        0,
      );
      await other.ok('TEARDOWN');
      await session.ok('REVIVE');
      await release(c, session, id, volume, 16);
    },
  },
];

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  isTerminal,
  type Offer,
  type OperationStatus,
  type Resource,
  SchedulerClient,
  shellTask,
  type TaskStatus,
} from '../../../client/index.ts';
import {
  type Estate,
  reservationFor,
  taskResources,
  volumeFor,
} from '../../../examples/persistent/volume.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { HostMezzo } from './hostMezzo.ts';

/**
 * Tests that a persistent volume on a real kubelet survives an operator crash. The namespace
 * enforces the restricted Pod Security level.
 */

const MINUTE = 60_000;
const ROLE = 'volumes';
const ESTATE: Estate = { role: ROLE, cpus: 0.1, memMb: 32, diskMb: 16, volumeId: 'Data.1' };

let mezzo: HostMezzo;
let client: SchedulerClient;
let frameworkId: string | undefined;
let wanted: ((offer: Offer) => boolean) | undefined;
let found: Offer | undefined;
let statuses: TaskStatus[] = [];
let operations: OperationStatus[] = [];

const until = <T>(what: string, check: () => T | undefined | Promise<T | undefined>) =>
  waitFor(what, async () => await check(), { timeoutMs: 2 * MINUTE });

function connect(): void {
  client = new SchedulerClient({
    url: mezzo.operator.schedulerUrl,
    framework: {
      user: 'nobody',
      name: 'volumes',
      roles: [ROLE],
      failover_timeout: 3_600,
      capabilities: [{ type: 'MULTI_ROLE' }, { type: 'RESERVATION_REFINEMENT' }],
    },
    idStore: {
      load: () => Promise.resolve(frameworkId),
      save(id) {
        frameworkId = id;
        return Promise.resolve();
      },
      clear: () => Promise.resolve(),
    },
    knownTasks: () => [],
    handlers: {
      async onOffers(offers) {
        for (const offer of offers) {
          if (found === undefined && wanted?.(offer) === true) found = offer;
          else await client.decline([offer], { refuse_seconds: 1 });
        }
      },
      onOperationUpdate: (status) => void operations.push(status),
      onUpdate: (status) => void statuses.push(status),
    },
  });
  void client.run();
}

/** Waits for the next offer that matches, and does not decline it. */
async function nextOffer(isWanted: (resources: readonly Resource[]) => boolean): Promise<Offer> {
  wanted = (candidate) => isWanted(candidate.resources ?? []);
  found = undefined;
  return await until('an offer', async () => {
    if (found === undefined) await client.revive().catch(() => undefined);
    return found;
  });
}

const isVolume = (resource: Resource): boolean =>
  resource.disk?.persistence?.id === ESTATE.volumeId;
const hasVolume = (all: readonly Resource[]): boolean => all.some(isVolume);

/** Runs a command with the volume and returns how it ended. */
async function run(id: string, command: string): Promise<TaskStatus> {
  const on = await nextOffer(hasVolume);
  const resources = taskResources(ESTATE);
  await client.launch([on], [shellTask({ id, offer: on, resources, command })], {
    refuse_seconds: 0,
  });
  return await until(`the end of ${id}`, () =>
    statuses.find((status) => status.task_id.value === id && isTerminal(status.state)),
  );
}

const outcome = (id: string): Promise<OperationStatus> =>
  until(`operation ${id}`, () =>
    operations.find(
      (status) => status.operation_id?.value === id && status.state !== 'OPERATION_PENDING',
    ),
  );

const volumeName = async (): Promise<string> => {
  const text = await mezzo.cluster.kubectl(['get', 'mres', '-o', 'json']);
  const { items } = JSON.parse(text) as {
    items: readonly { metadata: { name: string }; spec: { volume?: object } }[];
  };
  return items.find((item) => item.spec.volume !== undefined)?.metadata.name ?? '';
};

export function volumesSuite(shared: HostMezzo): void {
  mezzo = shared;
  describe('a persistent volume on a real kubelet', suite);
}

function suite(): void {
  const level = 'pod-security.kubernetes.io/enforce';
  beforeAll(async () => {
    await mezzo.cluster.kubectl(['label', 'namespace', 'default', `${level}=restricted`]);
    const role = { apiVersion: 'mezzo.dev/v1alpha1', kind: 'Role', metadata: { name: ROLE } };
    await mezzo.cluster.apply(JSON.stringify({ ...role, spec: { path: ROLE } }));
    connect();
  }, MINUTE);

  afterAll(async () => {
    await client?.teardown();
    client?.stop();
    await mezzo.cluster.kubectl(['label', 'namespace', 'default', `${level}-`]);
  });

  test(
    'keeps its data until it is destroyed, and then the data is removed from the node',
    async () => {
      const first = await nextOffer((all) => all.some((resource) => resource.name === 'disk'));
      await client.accept(
        [first],
        [
          {
            id: { value: 'reserve' },
            type: 'RESERVE',
            reserve: { resources: reservationFor(ESTATE) },
          },
          { id: { value: 'create' }, type: 'CREATE', create: { volumes: [volumeFor(ESTATE)] } },
        ],
      );
      expect((await outcome('reserve')).state).toBe('OPERATION_FINISHED');
      expect((await outcome('create')).state).toBe('OPERATION_FINISHED');

      const writer = await run('writer', 'echo kept > data/file; id -u; sleep 1');
      expect([writer.state, writer.message]).toEqual(['TASK_FINISHED', expect.anything()]);
      const name = await volumeName();
      const node = mezzo.cluster.realNodes?.nodes[0]?.dir ?? '';
      const folder = join(node, 'var-lib/mezzo/volumes', name);
      expect(readFileSync(join(folder, 'file'), 'utf8')).toBe('kept\n');

      await mezzo.replaceOperator();
      client.stop();
      connect();
      expect((await run('reader', 'test "$(cat data/file)" = kept')).state).toBe('TASK_FINISHED');

      const on = await nextOffer(hasVolume);
      const resources = taskResources(ESTATE);
      const sleeper = shellTask({ id: 'sleeper', offer: on, resources, command: 'sleep 3600' });
      await client.launch([on], [sleeper], { refuse_seconds: 0 });
      await until('it to run', () =>
        statuses.find(
          (status) => status.task_id.value === 'sleeper' && status.state === 'TASK_RUNNING',
        ),
      );
      const destroy = (id: string) => ({
        id: { value: id },
        type: 'DESTROY' as const,
        destroy: { volumes: [volumeFor(ESTATE)] },
      });
      const other = await nextOffer((all) => all.some((resource) => resource.name === 'mem'));
      expect(hasVolume(other.resources ?? [])).toBe(false);
      await client.accept([other], [destroy('early')]);
      const early = await outcome('early');
      expect([early.state, early.message]).toEqual([
        'OPERATION_ERROR',
        expect.stringContaining('Persistent volumes in use'),
      ]);
      expect(existsSync(join(folder, 'file'))).toBe(true);
      await client.kill('sleeper');

      const last = await nextOffer(hasVolume);
      await client.accept(
        [last],
        [
          destroy('destroy'),
          {
            id: { value: 'unreserve' },
            type: 'UNRESERVE',
            unreserve: { resources: reservationFor(ESTATE) },
          },
        ],
      );
      expect((await outcome('destroy')).state).toBe('OPERATION_FINISHED');
      expect((await outcome('unreserve')).state).toBe('OPERATION_FINISHED');
      await until('the folder to be gone', () => (existsSync(folder) ? undefined : true));
      await until('everything made for it to be gone', async () => {
        const kinds = 'reservations.mezzo.dev,persistentvolumes,persistentvolumeclaims';
        const left = await mezzo.cluster.kubectl(['get', kinds, '--all-namespaces', '-o', 'name']);
        if (left.trim() === '') return true;
        throw new Error(`left: ${left}`);
      });
    },
    8 * MINUTE,
  );
}

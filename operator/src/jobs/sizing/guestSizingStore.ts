import { shortHash } from '../../../../common/model/hash.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { CONFIG_MAPS } from '../../../../common/schema/kubeKinds.ts';
import { type Controller, watch } from '../../runtime/controller.ts';
import { formatRecords, type GuestRecord, parseRecords } from './guestRecords.ts';
import type { GuestSizing } from './guestSizing.ts';

interface StoreOptions {
  readonly guests: GuestSizing;
  readonly kube: KubeApi;
  readonly log: Logger;
  readonly namespace: string;
}

/** Minimum time between two writes of one ConfigMap. */
const REST_MS = 30_000;
const FORBIDDEN_REST_MS = 600_000;

/**
 * Stores the measurements of guests for the next leader. Its keys are the names of ConfigMaps.
 * Guarantees: a ConfigMap is written only after its records have been restored.
 */
export function createGuestSizingStore(options: StoreOptions): Controller {
  const { guests, kube, log, namespace } = options;
  const restored = new Set<string>();
  const writtenHashes = new Map<string, string>();
  async function store(name: string): Promise<void> {
    if (!restored.has(name)) guests.restore(await readRecords(options, name));
    restored.add(name);
    const metadata = { name, namespace };
    const data = { series: formatRecords(guests.recordsToStore(name)) };
    const hash = shortHash(data.series, 10);
    if (writtenHashes.get(name) === hash) return;
    const map = { apiVersion: 'v1', kind: CONFIG_MAPS.kind, metadata, data };
    // Unlike a create, an apply can be permitted by name.
    await kube.patch(CONFIG_MAPS, metadata, 'apply', map, { fieldManager: 'mezzo', force: true });
    writtenHashes.set(name, hash);
  }
  return {
    name: 'guestSizing',
    concurrency: 1,
    watches: [watch(guests.dueMaps, (name) => [name])],
    async saveAtStop() {
      await Promise.all([...restored].map(store));
    },
    async reconcile(name) {
      try {
        await store(name);
        return { kind: 'requeueAfter', delayMs: guests.storeIntervalMs, restMs: REST_MS };
      } catch (error) {
        if (!isKubeError(error, 'forbidden')) throw error;
        log.warn(
          'the measured usage of Deployments is not stored for the next leader; allow the operator to get, create and patch this ConfigMap',
          { namespace, name, refusal: error.message },
        );
        return { kind: 'requeueAfter', delayMs: FORBIDDEN_REST_MS, restMs: FORBIDDEN_REST_MS };
      }
    },
  };
}

async function readRecords(
  { kube, log, namespace }: StoreOptions,
  name: string,
): Promise<readonly GuestRecord[]> {
  type SizingMap = KubeObject & { readonly data?: { readonly series?: string } };
  try {
    const { data } = await kube.get<SizingMap>(CONFIG_MAPS, { name, namespace });
    const records = parseRecords(data?.series ?? '');
    if (records.includes(undefined))
      log.warn('a ConfigMap has unreadable measurements; their owners are measured anew', {
        namespace,
        name,
      });
    return records.filter((record) => record !== undefined);
  } catch (error) {
    if (isKubeError(error, 'notFound')) return [];
    throw error;
  }
}

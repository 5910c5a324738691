import type { JournalEntry } from '../../../common/ports/journal.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { CONFIG_MAPS } from '../../../common/schema/kubeKinds.ts';
import { USAGE_HISTORY_MAP } from '../platform/usageHistory/levelRecords.ts';
import { type Checkpoint, packCheckpoint, unpackCheckpoint } from './checkpoint.ts';

interface Options {
  /** Must write only while this process leads. */
  readonly kube: Pick<KubeApi, 'get' | 'patch'>;
  readonly log: Logger;
  readonly namespace: string;
  /** The room that usage history needs in the ConfigMap. */
  readonly usageHistoryBytes: () => number;
}

/** A ConfigMap holds 1 MiB. */
const MAP_BYTES = 1_040_000;

type SavedMap = KubeObject & { readonly binaryData?: { readonly journal?: string } };

/**
 * Keeps the checkpoint in Kubernetes, which is there when the journal is not. It shares the
 * ConfigMap of usage history under its own field manager.
 */
export class CheckpointStore {
  readonly #options: Options;
  #savedIds: ReadonlySet<string> = new Set();
  #isEmpty = true;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns undefined if there is no checkpoint. Rejects if the API server does not answer. */
  async read(): Promise<Checkpoint | undefined> {
    const { kube, log, namespace } = this.#options;
    const key = { name: USAGE_HISTORY_MAP, namespace };
    const map = await kube.get<SavedMap>(CONFIG_MAPS, key).catch((error: unknown) => {
      if (isKubeError(error, 'notFound', 'forbidden')) return undefined;
      throw error;
    });
    const text = map?.binaryData?.journal;
    if (text === undefined) return undefined;
    const checkpoint = unpackCheckpoint(text);
    if (checkpoint === undefined)
      log.warn("the former leader's unwritten journal entries are damaged, and lost", key);
    this.#isEmpty = checkpoint?.entries.length === 0;
    return checkpoint;
  }

  /** Replaces the checkpoint, and returns whether all usage fit. An idle cluster makes no request. */
  async save(checkpoint: Checkpoint): Promise<boolean> {
    if (this.#isEmpty && checkpoint.entries.length === 0) return true;
    const { kube, namespace, usageHistoryBytes } = this.#options;
    const { text, entries } = packCheckpoint(checkpoint, MAP_BYTES - usageHistoryBytes());
    const metadata = { name: USAGE_HISTORY_MAP, namespace };
    const map = { apiVersion: 'v1', kind: CONFIG_MAPS.kind, metadata };
    const applied = { ...map, binaryData: { journal: text } };
    this.#isEmpty = false;
    await kube.patch(CONFIG_MAPS, metadata, 'apply', applied, {
      fieldManager: 'mezzo-journal',
      force: true,
    });
    this.#isEmpty = entries.length === 0;
    this.#savedIds = new Set(entries.map(({ id }) => id));
    return checkpoint.entries.every(({ kind, id }) => kind !== 'use' || this.#savedIds.has(id));
  }

  /** Counts the given entries that the next leader would find in the checkpoint. */
  countSaved(entries: readonly JournalEntry[]): number {
    return entries.filter(({ id }) => this.#savedIds.has(id)).length;
  }
}

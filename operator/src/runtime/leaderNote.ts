import type { z } from 'zod';
import {
  ignoring,
  isKubeError,
  type KubeApi,
  type KubeObject,
} from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { CONFIG_MAPS } from '../../../common/schema/kubeKinds.ts';
import { parseJson } from '../../../common/schema/parseJson.ts';

/** The ConfigMap in Mezzo's namespace, where no tenant can write. The chart grants access by this name. */
export const CHECKED_MAP = 'mezzo-checked';

export interface NoteTools {
  readonly kube: Pick<KubeApi, 'get' | 'patch'>;
  readonly log: Logger;
  readonly ownNamespace: string;
}

type NoteMap = KubeObject & { readonly data?: Readonly<Record<string, string>> };

/**
 * A list that a leader leaves for the next one, because no object of the cluster shows it. Each list
 * has a key and a field manager of its own in `CHECKED_MAP`. A missing or damaged list is empty.
 * Guarantees: no API error is thrown, so the caller's work goes on. The next call tries again.
 */
export class LeaderNote<Entry> {
  readonly #tools: NoteTools;
  readonly #key: string;
  readonly #entry: z.ZodType<Entry>;
  /** The stored text. Undefined until it has been read. */
  #text: string | undefined;
  #isAhead = false;
  #hasWarned = false;

  constructor(tools: NoteTools, key: string, entry: z.ZodType<Entry>) {
    this.#tools = tools;
    this.#key = key;
    this.#entry = entry;
  }

  /** False until the list has been read, and after a failed write. */
  get isSaved(): boolean {
    return this.#text !== undefined && !this.#isAhead;
  }

  /** Returns the former leader's entries at the first call that can read them, and none at any other. */
  async inherit(): Promise<readonly Entry[]> {
    if (this.#text !== undefined) return [];
    try {
      this.#text = (await readNote(this.#tools, this.#key)) ?? '[]';
    } catch (error) {
      if (this.#isFinal(error)) this.#text = '[]';
    }
    return parseJson(this.#entry.array(), this.#text) ?? [];
  }

  /** Replaces the list, unless it is unchanged or has not been read yet. */
  async save(entries: readonly Entry[]): Promise<void> {
    const text = JSON.stringify(entries);
    if (this.#text === undefined || (text === this.#text && !this.#isAhead)) return;
    this.#text = text;
    this.#isAhead = await writeNote(this.#tools, `mezzo-${this.#key}`, { [this.#key]: text }).then(
      () => false,
      (error: unknown) => !this.#isFinal(error),
    );
  }

  /** Returns true if another try would fail too, and warns of that once. */
  #isFinal(error: unknown): boolean {
    if (!isKubeError(error)) throw error;
    if (error.code !== 'forbidden') return false;
    if (!this.#hasWarned)
      this.#tools.log.warn(
        `a new leader will forget the ${this.#key}; allow the operator to get, create and patch this ConfigMap`,
        { name: CHECKED_MAP, error: error.message },
      );
    this.#hasWarned = true;
    return true;
  }
}

/** Returns the text that `CHECKED_MAP` has under a key, if there is one. */
export async function readNote(
  { kube, ownNamespace: namespace }: NoteTools,
  key: string,
): Promise<string | undefined> {
  const map = await kube
    .get<NoteMap>(CONFIG_MAPS, { name: CHECKED_MAP, namespace })
    .catch(ignoring('notFound'));
  return map?.data?.[key];
}

/** Writes keys of `CHECKED_MAP` by an apply, which unlike a create can be permitted by name. */
export function writeNote(
  { kube, ownNamespace: namespace }: NoteTools,
  fieldManager: string,
  data: NoteMap['data'],
): Promise<unknown> {
  const metadata = { name: CHECKED_MAP, namespace };
  const map = { apiVersion: 'v1', kind: CONFIG_MAPS.kind, metadata, data };
  return kube.patch(CONFIG_MAPS, metadata, 'apply', map, { fieldManager, force: true });
}

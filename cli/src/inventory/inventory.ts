import { setImmediate } from 'node:timers/promises';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Reader } from '../cluster.ts';
import type { KubeObject } from '../objects.ts';
import { type Unread, unreadOf } from './unread.ts';

/** A kind of object, as in `kubeKinds.ts`. The core group is `''`. */
export type Kind = Omit<typeof NAMESPACES, 'kind'>;

/** The records of a list. With `unread` there are none, or only those of `unread.readIn`. */
export interface Listed<R> {
  readonly items: readonly R[];
  readonly unread?: Unread;
}

export interface ListScope {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/** Reduces an object to what is kept of it; undefined drops it. */
type Reduce<T, R> = (object: T) => R | undefined;

interface Page<T> {
  readonly metadata?: { readonly continue?: string };
  readonly items?: readonly T[] | null;
}

/** About 20 MB of Pods. Without a proxy, each page starts kubectl, and with it the user's login plugin. */
const PAGE_SIZE = 2_000;
const PARALLEL_NAMESPACES = 8;

const rootOf = ({ group, version }: Kind): string =>
  group === '' ? `/api/${version}` : `/apis/${group}/${version}`;

function pathOf(kind: Kind, scope: ListScope, token: string): string {
  const { namespace, ...selectors } = scope;
  const within = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  const query = new URLSearchParams({ limit: String(PAGE_SIZE), ...selectors });
  if (token !== '') query.set('continue', token);
  return `${rootOf(kind)}${within}/${kind.plural}?${query.toString()}`;
}

/** Returns the token of the next page without parsing the items, which are a page's only array. */
function tokenOf(page: string): string {
  const [begin, end] = [page.indexOf('['), page.lastIndexOf(']')];
  const rest = begin < 0 ? page : page.slice(0, begin + 1) + page.slice(end);
  return (JSON.parse(rest) as Page<never>).metadata?.continue ?? '';
}

/** Lists objects across a cluster. It only reads, and holds one page of whole objects per list. */
export class Inventory {
  readonly #cluster: Reader;
  #namespaces: Promise<readonly string[]> | undefined;

  constructor(cluster: Reader) {
    this.#cluster = cluster;
  }

  /**
   * Lists a kind in the whole cluster, or else in each namespace that the user may read.
   * Errors: only if no API server answers, or the login fails.
   */
  async list<T, R>(kind: Kind, reduce: Reduce<T, R>, scope: ListScope = {}): Promise<Listed<R>> {
    const whole = await this.#listAgainIfExpired(kind, reduce, scope);
    const { unread } = whole;
    if (unread?.reason !== 'Forbidden') return whole;
    // The API server checks permissions before it looks for the API. Every user may ask for that.
    const absence = await this.#cluster.getRaw(rootOf(kind)).then(
      () => undefined,
      (error: unknown) => unreadOf(unread.what, error),
    );
    if (absence?.reason === 'NoSuchApi') return { items: [], unread: absence };
    if (!kind.namespaced || scope.namespace) return whole;
    this.#namespaces ??= this.#namespacesToTry();
    const queue = (await this.#namespaces).values();
    const read = new Map<string, readonly R[]>();
    const work = async (): Promise<void> => {
      for (const namespace of queue) {
        const part = await this.#listAgainIfExpired(kind, reduce, { ...scope, namespace });
        if (part.unread === undefined) read.set(namespace, part.items);
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_NAMESPACES }, work));
    const readIn = [...read.keys()].toSorted();
    if (readIn.length === 0) return whole;
    return { items: readIn.flatMap((name) => read.get(name) ?? []), unread: { ...unread, readIn } };
  }

  async #namespacesToTry(): Promise<readonly string[]> {
    const { items, unread } = await this.list(
      NAMESPACES,
      ({ metadata }: KubeObject) => metadata.name,
    );
    return unread === undefined ? items : [await this.#cluster.namespace()];
  }

  async #listAgainIfExpired<T, R>(kind: Kind, reduce: Reduce<T, R>, scope: ListScope) {
    const first = await this.#listPages(kind, reduce, scope);
    return first.unread?.reason === 'Expired' ? await this.#listPages(kind, reduce, scope) : first;
  }

  async #listPages<T, R>(kind: Kind, reduce: Reduce<T, R>, scope: ListScope): Promise<Listed<R>> {
    const items: R[] = [];
    const read = (token: string) => this.#cluster.getRaw(pathOf(kind, scope, token));
    const keep = (page: string): void => {
      for (const object of (JSON.parse(page) as Page<T>).items ?? []) {
        const record = reduce(object);
        if (record !== undefined) items.push(record);
      }
    };
    try {
      let page = await read('');
      // The server encodes the next page while this one is parsed. Parsing blocks the process, so
      // it begins after the request has left.
      for (let token = tokenOf(page); token !== ''; token = tokenOf(page))
        [page] = await Promise.all([read(token), setImmediate(page).then(keep)]);
      keep(page);
      return { items };
    } catch (error) {
      const what = kind.group === '' ? kind.plural : `${kind.plural}.${kind.group}`;
      return { items: [], unread: unreadOf(what, error) };
    }
  }
}

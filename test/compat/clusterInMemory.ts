import { Cluster, type Manifest, type Reader } from '../../cli/src/cluster.ts';
import type { KubeObject } from '../../cli/src/objects.ts';
import { parseManifest } from '../../common/manifests/parseManifest.ts';
import { lazy } from '../../common/model/memo.ts';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { KIND_TABLE } from '../../common/schema/kindTable.ts';
import { LEASES, NODES } from '../../common/schema/kubeKinds.ts';
import { customResourceDefinitionOf } from '../../tools/generate/customResourceDefinition.ts';
import type { ServedCluster } from './servedCluster.ts';
import { STORED_KINDS } from './storedCluster.ts';

const NOT_STORED = 'cronjobs.batch';
const CRD_RESOURCE = 'customresourcedefinitions';
const installedCrds = lazy(
  () => KIND_TABLE.map(customResourceDefinitionOf) as readonly object[] as readonly KubeObject[],
);

/** The path of a list, with its API group, namespace and plural. */
const LIST_PATH = /^\/(?:api|apis\/([^/]+))\/[^/]+(?:\/namespaces\/([^/]+))?\/([^/]+)$/;

/** The kind behind a name that kubectl accepts: `pods`, `roles.mezzo.dev`, `Role.v1.mezzo.dev`. */
function refOf(resource: string): ResourceRef {
  const [name] = resource.split('.');
  const ref = STORED_KINDS.find(({ plural, kind }) => name === plural || name === kind);
  if (ref === undefined) throw new Error(`${resource} is not among STORED_KINDS; add it there`);
  return ref;
}

/** The cluster of a `mezzo` command, over the API server in memory instead of kubectl. */
export class ClusterInMemory extends Cluster {
  readonly #served: Pick<ServedCluster, 'api' | 'url'>;
  readonly #namespace: string;

  constructor(served: Pick<ServedCluster, 'api' | 'url'>, namespace = 'default') {
    super({ namespace });
    this.#served = served;
    this.#namespace = namespace;
  }

  /** Every call of kubectl begins here, so none can reach a real cluster. */
  override argsOf(...args: readonly string[]): never {
    throw new Error(`ClusterInMemory has no replacement for kubectl ${args.join(' ')}; add one`);
  }

  override async namespace(): Promise<string> {
    return this.#namespace;
  }

  override in(namespace: string | undefined): Cluster {
    return new ClusterInMemory(this.#served, namespace ?? this.#namespace);
  }

  override async list<T extends KubeObject>(
    kinds: string,
    ...flags: readonly string[]
  ): Promise<readonly T[]> {
    if (kinds === NOT_STORED) return [];
    if (kinds === CRD_RESOURCE) return installedCrds() as readonly T[];
    const labelSelector = flags
      .find((flag) => flag.startsWith('--selector='))
      ?.replace('--selector=', '');
    return kinds
      .split(',')
      .map(refOf)
      .flatMap((ref) => {
        const isEverywhere = !ref.namespaced || flags.includes('--all-namespaces');
        const { items } = this.#served.api.list(ref, {
          ...(isEverywhere ? {} : { namespace: this.#namespace }),
          ...(labelSelector === undefined ? {} : { labelSelector }),
        });
        return items as readonly object[] as readonly T[];
      });
  }

  override async find<T extends KubeObject>(...names: readonly string[]): Promise<readonly T[]> {
    return names.flatMap((both) => {
      const [resource = '', name = ''] = both.split('/');
      if (resource === NOT_STORED) return [];
      if (resource.startsWith(LEASES.plural)) return [this.#lease(name) as T];
      if (resource === CRD_RESOURCE)
        return installedCrds().filter(({ metadata }) => metadata.name === name) as T[];
      const ref = refOf(resource);
      return (this.#served.api.peek(ref, this.#key(ref, name)) as T | undefined) ?? [];
    });
  }

  override withReader<T>(work: (reader: Reader) => Promise<T>): Promise<T> {
    return work(this);
  }

  /** Serves only CRDs, and lists, each in one page. A kind that is not stored has no objects. */
  override async getRaw(pathAndQuery: string): Promise<string> {
    const [path = '', query] = pathAndQuery.split('?');
    const crd = installedCrds().find(({ metadata }) => path.endsWith(`/${metadata.name}`));
    if (crd !== undefined) return JSON.stringify(crd);
    const [, group = '', namespace, plural] = LIST_PATH.exec(path) ?? [];
    const ref = [...STORED_KINDS, NODES, LEASES].find(
      (kind) => kind.group === group && kind.plural === plural,
    );
    const selectors = [...new URLSearchParams(query)].filter(([name]) => name.endsWith('Selector'));
    const scope = { ...Object.fromEntries(selectors), ...(namespace && { namespace }) };
    return JSON.stringify({ items: ref ? this.#served.api.list(ref, scope).items : [] });
  }

  override async patch(kind: string, name: string, patch: object): Promise<KubeObject> {
    const ref = refOf(kind);
    return this.#served.api.patch(ref, this.#key(ref, name), 'merge', patch) as KubeObject;
  }

  override async create(object: object): Promise<KubeObject> {
    const given = object as KubeObject;
    return this.#served.api.create(refOf(given.kind), given) as KubeObject;
  }

  override async resources(): Promise<readonly string[]> {
    return STORED_KINDS.map(({ plural, group }) => `${plural}.${group}`);
  }

  override async tryOut({ text }: Manifest): Promise<readonly KubeObject[]> {
    const entries = parseManifest(text, 'manifest', { warn() {} });
    return entries.map(({ object }) => object as object as KubeObject);
  }

  override async findIn(manifest: Manifest): Promise<readonly KubeObject[]> {
    const objects = await this.tryOut(manifest);
    return await this.find(...objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`));
  }

  /** The manifest is one new object. */
  override async apply(manifest: Manifest): Promise<readonly KubeObject[]> {
    return await Promise.all((await this.tryOut(manifest)).map((object) => this.create(object)));
  }

  override async remove(kind: string, name: string): Promise<void> {
    const ref = refOf(kind);
    this.#served.api.delete(ref, this.#key(ref, name));
  }

  #key({ namespaced }: ResourceRef, name: string) {
    return namespaced ? { name, namespace: this.#namespace } : { name };
  }

  /** A lease that sends the command to the operator's port on loopback. */
  #lease(name: string): object {
    const annotations = { 'mezzo.dev/leader-address': new URL(this.#served.url).host };
    return { kind: 'Lease', metadata: { name, annotations }, spec: { holderIdentity: 'today' } };
  }
}

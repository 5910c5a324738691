import { kubectl } from './kubectl.ts';
import { startProxy } from './kubectlProxy.ts';
import type { KubeObject } from './objects.ts';

/** Options that are passed on to kubectl unchanged. */
export const KUBECTL_OPTIONS = [
  ['-n, --namespace <name>', 'namespace; defaults to the namespace of the context'],
  ['--context <name>', 'context of the kubeconfig'],
  ['--kubeconfig <file>', 'kubeconfig file'],
  ['--as <user>', 'user to act as'],
] as const;

export type Scope = {
  readonly [name in 'namespace' | 'context' | 'kubeconfig' | 'as']?: string | undefined;
};

/** Objects for `kubectl apply`, which gets `text` as its standard input. */
export interface Manifest {
  readonly file: '-';
  readonly text: string;
  /** The user's files from which the objects come, for messages. */
  readonly source?: string;
}

/**
 * The author in the journal and in revisions. `apply` keeps kubectl's own name, which a later
 * server-side apply needs to take over the fields.
 */
const AUTHOR = '--field-manager=kubectl-mezzo';

/** The part of a cluster that reads by path. */
export type Reader = Pick<Cluster, 'getRaw' | 'namespace'>;

/** The cluster that a command works on, through kubectl. */
export class Cluster {
  readonly #scope: Scope;
  readonly #flags: readonly string[];

  constructor(scope: Scope) {
    this.#scope = scope;
    this.#flags = (['namespace', 'context', 'kubeconfig', 'as'] as const).flatMap((name) =>
      scope[name] === undefined ? [] : [`--${name}=${scope[name]}`],
    );
  }

  /**
   * Returns this cluster scoped to another namespace. Pass undefined for cluster-scoped objects.
   */
  in(namespace: string | undefined): Cluster {
    return namespace === undefined ? this : new Cluster({ ...this.#scope, namespace });
  }

  /** Returns the namespace from the options, or else from the kubeconfig context. */
  async namespace(): Promise<string> {
    const { namespace } = this.#scope;
    if (namespace !== undefined) return namespace;
    const path = '--output=jsonpath={.contexts[0].context.namespace}';
    // There may be no context.
    const known = await kubectl(this.argsOf('config', 'view', '--minify', path)).catch(() => '');
    return known.trim() || 'default';
  }

  /**
   * Builds the arguments for a kubectl call. It is public so that callers can run kubectl
   * themselves and stream the output.
   */
  argsOf(...args: readonly string[]): readonly string[] {
    return [...args, ...this.#flags];
  }

  /** Lists all objects of the given kinds. `kinds` is a comma-separated list. */
  async list<T extends KubeObject>(
    kinds: string,
    ...more: readonly string[]
  ): Promise<readonly T[]> {
    return this.#read<T>('get', kinds, ...more);
  }

  /** Fetches the objects named `kind/name`, skipping any that do not exist. */
  async find<T extends KubeObject>(...names: readonly string[]): Promise<readonly T[]> {
    return this.#read<T>('get', ...names, '--ignore-not-found');
  }

  /** Fetches the stored objects that a manifest names, skipping any that do not exist. */
  async findIn(manifest: Manifest): Promise<readonly KubeObject[]> {
    return this.#send('get', manifest, '--ignore-not-found');
  }

  /** Returns the namespaced resources that the cluster serves, such as `jobs.batch`. */
  async resources(): Promise<readonly string[]> {
    const args = this.argsOf('api-resources', '--namespaced', '--output=name');
    // If one API group is unavailable, kubectl prints the others and then fails.
    const names = await kubectl(args).catch((error: unknown) => {
      const { stdout } = (error as Error).cause as { readonly stdout?: string };
      if (!stdout) throw error;
      return stdout;
    });
    return names.split('\n');
  }

  /**
   * Returns the manifest at a URL as a stream of JSON. kubectl fetches it, so that the same proxies
   * and certificates apply as for `kubectl apply`. Does not call the API server.
   */
  download(url: string): Promise<string> {
    // Only commands with --local accept unknown kinds. The patch changes nothing.
    const args = ['patch', '--local', `--filename="${url}"`, '--type=json', '--patch=[]'];
    // With --namespace, kubectl would refuse the objects that name another one.
    return kubectl(
      new Cluster({ ...this.#scope, namespace: undefined }).argsOf(...args, '--output=json'),
    );
  }

  /** Returns the API server's response to a GET of `path`, which may have a query. */
  getRaw(path: string): Promise<string> {
    return kubectl(this.argsOf('get', `--raw=${path}`));
  }

  /** Gives `work` a reader whose reads share one kubectl. */
  async withReader<T>(work: (reader: Reader) => Promise<T>): Promise<T> {
    // On Windows, Node cannot open a Unix socket.
    if (process.platform === 'win32') return await work(this);
    const proxy = startProxy(this.argsOf());
    try {
      return await work({
        getRaw: (path) => proxy.read(path),
        namespace: () => this.namespace(),
      });
    } finally {
      proxy.stop();
    }
  }

  /** Whether the user may perform `verb` on `object`, such as `delete` on `deployment/web`. */
  async may(verb: string, object: string): Promise<boolean> {
    const answer = await kubectl(this.argsOf('auth', 'can-i', verb, object)).catch(() => 'no');
    return answer.startsWith('yes');
  }

  async patch(kind: string, name: string, patch: object): Promise<KubeObject> {
    const args = ['patch', kind, name, '--type=merge', `--patch=${JSON.stringify(patch)}`];
    return JSON.parse(await kubectl(this.argsOf(...args, AUTHOR, '--output=json'))) as KubeObject;
  }

  async create(object: object): Promise<KubeObject> {
    const args = this.argsOf('create', '--filename=-', AUTHOR, '--output=json');
    return JSON.parse(await kubectl(args, JSON.stringify(object))) as KubeObject;
  }

  /** Applies a manifest as a dry run, and returns the resulting objects. Nothing is written. */
  async tryOut(manifest: Manifest): Promise<readonly KubeObject[]> {
    return this.#send('apply', manifest, '--dry-run=server');
  }

  async apply(manifest: Manifest): Promise<readonly KubeObject[]> {
    return this.#send('apply', manifest);
  }

  /** Returns once the deletion is accepted. */
  async remove(kind: string, name: string): Promise<void> {
    await kubectl(this.argsOf('delete', kind, name, '--wait=false'));
  }

  async #send(
    verb: 'get' | 'apply',
    { file, text, source }: Manifest,
    ...flags: readonly string[]
  ): Promise<readonly KubeObject[]> {
    const args = this.argsOf(verb, `--filename=${file}`, '--output=json', ...flags);
    const answer = await kubectl(args, text).catch((error: Error) => {
      if (source !== undefined) error.message = error.message.replaceAll('STDIN', () => source);
      throw error;
    });
    return objectsIn(answer);
  }

  async #read<T extends KubeObject>(...args: readonly string[]): Promise<readonly T[]> {
    return objectsIn(await kubectl(this.argsOf(...args, '--output=json'))) as readonly T[];
  }
}

/** Parses kubectl's JSON output, which is empty, a single object or a list. */
function objectsIn(answer: string): readonly KubeObject[] {
  if (answer.trim() === '') return [];
  const read = JSON.parse(answer) as KubeObject & { readonly items?: readonly KubeObject[] };
  return read.items ?? [read];
}

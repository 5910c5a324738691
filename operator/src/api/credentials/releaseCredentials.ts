import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CancelTimer, type Clock, repeat, sleep } from '../../../../common/ports/clock.ts';
import type { IdSource } from '../../../../common/ports/idSource.ts';
import {
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { CONFIG_MAPS, SECRETS } from '../../../../common/schema/kubeKinds.ts';
import { type Certified, isCurrent } from './isCurrent.ts';
import { issueAuthority, issueServer } from './issueCertificate.ts';

export interface CredentialsOptions {
  readonly kube: Pick<KubeApi, 'get' | 'patch'>;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly log: Logger;
  readonly namespace: string;
  /** Name of the operator's Service. The names of the objects begin with it. */
  readonly service: string;
  /** Names and addresses of this replica, besides those of the Service. */
  readonly hosts: readonly string[];
  /** Receives `tls.crt`, `tls.key` and `ca.crt` of this replica. */
  readonly dir: string;
}

type Data = { readonly [key: string]: string };

export const CHECK_MS = 60_000;
const RETRY_MS = 2_000;
const CALL_MS = 10_000;
/** The other servers of a release. Each has a name of its own, so it cannot pose as the operator. */
const COMPONENTS = ['agent', 'journal'] as const;
const FAILED =
  "the release's certificates and metrics token could not be checked; if an object or a permission is missing, upgrade the release";

/**
 * Creates and renews the credentials of a release: a CA, a certificate for each kind of server, and
 * the token of scrapers.
 *
 * The chart renders the objects without data. So its renderings are equal, an uninstall deletes the
 * objects, and the operator needs no permission to create Secrets. Every replica fills them, because
 * a standby serves TLS too. A write names the version that was read, so of two replicas one wins,
 * and the other takes its result.
 *
 * A replica's own key is stored nowhere else. Its certificate has the address of its Pod, so any
 * client can verify the leader after a redirect.
 */
export class ReleaseCredentials {
  readonly #options: CredentialsOptions;
  #own: Certified = { key: '', certificate: '' };
  #metricsToken = '';

  constructor(options: CredentialsOptions) {
    this.#options = options;
  }

  /** Empty until the first check has succeeded. */
  get metricsToken(): string {
    return this.#metricsToken;
  }

  /** Resolves when the credentials exist, and then keeps them current. Tries until it succeeds. */
  async start(): Promise<CancelTimer> {
    const { clock, log } = this.#options;
    const check = (): Promise<boolean> =>
      this.#renew().then(
        () => true,
        (error: unknown) => {
          log.warn(FAILED, { error });
          return false;
        },
      );
    while (!(await check())) await sleep(clock, RETRY_MS);
    return repeat(clock, CHECK_MS, () => void check());
  }

  async #renew(): Promise<void> {
    const { clock, ids, service, namespace } = this.#options;
    const nowMs = clock.nowMs();
    const authority = certifiedIn(
      await this.#keep(SECRETS, 'authority', async (data) => {
        const stored = certifiedIn(data);
        if (isCurrent(stored, stored, nowMs)) return undefined;
        return dataOf(await issueAuthority(nowMs, data['tls.key'] || undefined));
      }),
    );
    await this.#keep(CONFIG_MAPS, 'ca', (data) =>
      data['ca.crt'] === authority.certificate ? undefined : { 'ca.crt': authority.certificate },
    );
    await this.#renewOwn(authority, nowMs);
    for (const component of COMPONENTS)
      await this.#keep(SECRETS, `${component}-tls`, async (data) => {
        if (isCurrent(certifiedIn(data), authority, nowMs)) return undefined;
        return dataOf(
          await issueServer(authority, [`${service}-${component}.${namespace}`], nowMs),
        );
      });
    const { token = '' } = await this.#keep(SECRETS, 'metrics-token', (data) =>
      data['token'] ? undefined : { token: ids.uuid() },
    );
    this.#metricsToken = token.trim();
  }

  async #renewOwn(authority: Certified, nowMs: number): Promise<void> {
    if (isCurrent(this.#own, authority, nowMs)) return;
    const { service, namespace, hosts, dir } = this.#options;
    const names = [service, `${service}.${namespace}`, `${service}.${namespace}.svc`, ...hosts];
    const own = await issueServer(authority, names, nowMs);
    mkdirSync(dir, { recursive: true });
    for (const [name, text] of Object.entries({ ...dataOf(own), 'ca.crt': authority.certificate }))
      writeFileSync(join(dir, name), text, { mode: 0o600 });
    this.#own = own;
  }

  /** Returns the data of an object, after it has written the data that `renewed` returns, if any. */
  async #keep(
    kind: ResourceRef,
    suffix: string,
    renewed: (data: Data) => Promise<Data | undefined> | Data | undefined,
  ): Promise<Data> {
    const { kube, log, service, namespace } = this.#options;
    const key = { namespace, name: `${service}-${suffix}` };
    const encoding = kind === SECRETS ? 'base64' : 'utf8';
    const signal = AbortSignal.timeout(CALL_MS);
    const object = await kube.get<KubeObject & { readonly data?: Data }>(kind, key, signal);
    const stored = recoded(object.data ?? {}, encoding, 'utf8');
    const next = await renewed(stored);
    if (next === undefined) return stored;
    const { resourceVersion } = object.metadata;
    const patch = { metadata: { resourceVersion }, data: recoded(next, 'utf8', encoding) };
    try {
      await kube.patch(kind, key, 'merge', patch, { signal });
    } catch (error) {
      if (isKubeError(error, 'conflict')) return await this.#keep(kind, suffix, renewed);
      throw error;
    }
    log.info('credentials written', { kind: kind.kind, name: key.name });
    return next;
  }
}

const certifiedIn = (data: Data): Certified => ({
  key: data['tls.key'] ?? '',
  certificate: data['tls.crt'] ?? '',
});

const dataOf = ({ key, certificate }: Certified): Data => ({
  'tls.key': key,
  'tls.crt': certificate,
});

const recoded = (data: Data, from: BufferEncoding, to: BufferEncoding): Data =>
  Object.fromEntries(
    Object.entries(data).map(([key, text]) => [key, Buffer.from(text, from).toString(to)]),
  );

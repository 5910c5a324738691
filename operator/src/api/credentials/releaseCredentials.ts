import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { equalJson } from '../../../../common/model/hash.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import type { IdSource } from '../../../../common/ports/idSource.ts';
import {
  ignoring,
  isKubeError,
  type KubeApi,
  type KubeObject,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { EXPIRY_WARNING_MS } from '../../../../common/schema/http/operatorHealth.ts';
import { CONFIG_MAPS, SECRETS, SERVICES } from '../../../../common/schema/kubeKinds.ts';
import { type Certified, expiryOf, isCurrent, isPair } from './isCurrent.ts';
import { canIssue, issueAuthority, issueServer } from './issueCertificate.ts';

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
  /** The Secret of the webhook, if the chart has generated its certificate. */
  readonly webhookSecret?: string | undefined;
}

type Data = { readonly [key: string]: string };
type WithData = KubeObject & { readonly data?: Data };

export const CHECK_MS = 60_000;
const RETRY_MS = 5_000;
const CALL_MS = 10_000;
/** The other servers of a release. Each has a name of its own, so it cannot pose as the operator. */
const COMPONENTS = ['agent', 'journal'] as const;
const FAILED =
  'a credential of the release could not be checked or repaired; if that lasts, upgrade the release';
/** By these, Helm and Argo CD know their objects. Values that an upgrade changes would conflict with it. */
const OWNERSHIP = /^(meta\.helm\.sh\/|app\.kubernetes\.io\/(managed-by|instance)$)/;

/**
 * Creates and renews the credentials of a release: a CA, a certificate for each kind of server, and
 * the token of scrapers.
 *
 * The chart renders the objects without data. So its renderings are equal, and an uninstall deletes
 * the objects. Every replica fills them, because a standby serves TLS too. A write names the version
 * that was read, so of two replicas one wins, and the other takes its result. Each credential is
 * repaired on its own, and only the servers' certificates depend on another, the CA.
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

  /** Empty until it has been read. */
  get metricsToken(): string {
    return this.#metricsToken;
  }

  /** Checks the credentials, and keeps them current. Resolves after the first check, even if that fails. */
  async start(): Promise<CancelTimer> {
    let isStopped = false;
    const check = async (): Promise<void> => {
      if (isStopped) return;
      const isComplete = (await this.#renew()).every(Boolean);
      this.#options.clock.setTimer(isComplete ? CHECK_MS : RETRY_MS, () => void check());
    };
    await check();
    return () => {
      isStopped = true;
    };
  }

  /** Returns for each credential that it has tried whether that is current now. */
  async #renew(): Promise<readonly boolean[]> {
    const { log, webhookSecret } = this.#options;
    const results: boolean[] = [];
    const attempt = async <T>(credential: string, work: Promise<T>): Promise<T | undefined> => {
      try {
        const result = await work;
        results.push(true);
        return result;
      } catch (error) {
        log.warn(FAILED, { credential, error });
        results.push(false);
        return undefined;
      }
    };
    await attempt('metrics-token', this.#renewToken());
    if (webhookSecret !== undefined) await attempt('webhook', this.#keepWebhook(webhookSecret));
    const authority = await attempt('authority', this.#renewAuthority());
    if (authority === undefined) return results;
    await attempt('ca', this.#publish(authority));
    await attempt('own', this.#renewOwn(authority));
    for (const component of COMPONENTS)
      await attempt(`${component}-tls`, this.#renewServer(component, authority));
    return results;
  }

  async #renewToken(): Promise<void> {
    const { token = '' } = await this.#keep(SECRETS, 'metrics-token', ({ token: stored = '' }) =>
      // A header can carry no other token.
      /^[!-~]+$/.test(stored.trim()) ? undefined : { token: this.#options.ids.uuid() },
    );
    this.#metricsToken = token.trim();
  }

  async #renewAuthority(): Promise<Certified> {
    const kept = await this.#keep(SECRETS, 'authority', async (data) => {
      const [authority, nowMs] = [certifiedIn(data), this.#options.clock.nowMs()];
      if (isCurrent(authority, { authority, nowMs }) && canIssue(authority)) return undefined;
      // Only a key that cannot sign is replaced, because every copy of the CA is then useless.
      return dataOf(await issueAuthority(nowMs, authority.key).catch(() => issueAuthority(nowMs)));
    });
    return certifiedIn(kept);
  }

  async #publish({ certificate }: Certified): Promise<void> {
    await this.#keep(CONFIG_MAPS, 'ca', (data) =>
      data['ca.crt'] === certificate ? undefined : { 'ca.crt': certificate },
    );
  }

  async #renewServer(component: string, authority: Certified): Promise<void> {
    const { clock, service, namespace } = this.#options;
    const host = `${service}-${component}.${namespace}`;
    await this.#keep(SECRETS, `${component}-tls`, async (data) => {
      if (isCurrent(certifiedIn(data), { authority, host, nowMs: clock.nowMs() })) return undefined;
      return dataOf(await issueServer(authority, [host], clock.nowMs()));
    });
  }

  /**
   * The API server trusts only the certificate that the chart has generated, and the operator may
   * not change that. So it keeps a copy beside the CA, and restores the Secret from it.
   */
  async #keepWebhook(name: string): Promise<void> {
    const stored = recoded((await this.#read(SECRETS, name))?.data ?? {}, 'base64', 'utf8');
    const served = certifiedIn(stored);
    const kept = await this.#keep(SECRETS, 'authority', (data) =>
      isPair(served) && !equalJson(served, certifiedIn(data, 'webhook'))
        ? dataOf(served, 'webhook')
        : undefined,
    );
    if (isPair(served)) return;
    const copy = certifiedIn(kept, 'webhook');
    // To renew the certificate, an administrator deletes the Secret and upgrades the release.
    if (!isPair(copy) || expiryOf(copy) < this.#options.clock.nowMs() + EXPIRY_WARNING_MS)
      throw new Error(`the Secret ${name} is missing or damaged, and has no current copy`);
    const data = recoded(dataOf(copy), 'utf8', 'base64');
    await this.#restore(SECRETS, name, { type: 'kubernetes.io/tls', data });
  }

  async #renewOwn(authority: Certified): Promise<void> {
    const { clock, service, namespace, hosts, dir } = this.#options;
    const nowMs = clock.nowMs();
    if (isCurrent(this.#own, { authority, host: service, nowMs })) return;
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
    const object = (await this.#read(kind, key.name)) ?? (await this.#restore(kind, key.name));
    const stored = recoded(object.data ?? {}, encoding, 'utf8');
    const next = await renewed(stored);
    if (next === undefined) return stored;
    const { resourceVersion } = object.metadata;
    const patch = { metadata: { resourceVersion }, data: recoded(next, 'utf8', encoding) };
    try {
      await kube.patch(kind, key, 'merge', patch, { signal: AbortSignal.timeout(CALL_MS) });
    } catch (error) {
      if (isKubeError(error, 'conflict')) return await this.#keep(kind, suffix, renewed);
      throw error;
    }
    log.info('credentials written', { kind: kind.kind, name: key.name });
    return { ...stored, ...next };
  }

  #read(kind: ResourceRef, name: string): Promise<WithData | undefined> {
    const { kube, namespace } = this.#options;
    const signal = AbortSignal.timeout(CALL_MS);
    return kube.get<WithData>(kind, { namespace, name }, signal).catch(ignoring('notFound'));
  }

  /**
   * Creates an object of the chart again, with the owner that the operator's Service names. An
   * apply, unlike a create, can be permitted by name.
   */
  async #restore(kind: ResourceRef, name: string, contents: object = {}): Promise<WithData> {
    const { kube, log, service, namespace } = this.#options;
    const { labels, annotations } = (await this.#read(SERVICES, service))?.metadata ?? {};
    const key = { namespace, name };
    const metadata = { ...key, labels: ownershipIn(labels), annotations: ownershipIn(annotations) };
    const object = { apiVersion: 'v1', kind: kind.kind, metadata, ...contents };
    const how = { fieldManager: 'mezzo-credentials', force: true };
    const signal = AbortSignal.timeout(CALL_MS);
    const restored = await kube.patch<WithData>(kind, key, 'apply', object, { ...how, signal });
    log.info('credentials restored', { kind: kind.kind, name });
    return restored;
  }
}

const ownershipIn = (all: Data = {}): Data =>
  Object.fromEntries(Object.entries(all).filter(([key]) => OWNERSHIP.test(key)));

const certifiedIn = (data: Data, stem = 'tls'): Certified => ({
  key: data[`${stem}.key`] ?? '',
  certificate: data[`${stem}.crt`] ?? '',
});

const dataOf = ({ key, certificate }: Certified, stem = 'tls'): Data => ({
  [`${stem}.key`]: key,
  [`${stem}.crt`]: certificate,
});

const recoded = (data: Data, from: BufferEncoding, to: BufferEncoding): Data =>
  Object.fromEntries(
    Object.entries(data).map(([key, text]) => [key, Buffer.from(text, from).toString(to)]),
  );

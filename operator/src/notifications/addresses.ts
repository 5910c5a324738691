import { isAllowedAddress } from '../../../common/model/isAllowedAddress.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { WEBHOOK_SECRET_TYPE } from '../../../common/schema/crd/notifications.ts';
import { SECRETS } from '../../../common/schema/kubeKinds.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { Semaphore } from '../../../common/system/semaphore.ts';
import { howToAllow } from '../runtime/howToAllow.ts';
import type { Address, ReceiverSpec } from './types.ts';

export interface AddressOptions {
  readonly kube: Pick<KubeApi, 'get'>;
  readonly clock: Clock;
  /** Addresses that may be called, with all paths below them. */
  readonly allowed: readonly string[];
}

type Resolution = Address | { readonly problem: string };

interface Secret extends KubeObject {
  readonly type?: string;
  readonly data?: { readonly [Key in 'url' | 'token' | 'username' | 'password']?: string };
}

const CACHE_MS = 30_000;
const MAX_CACHE_ENTRIES = 10_000;
const CONCURRENT_READS = 2;

/**
 * Resolves the addresses of receivers.
 * Guarantees: a problem contains nothing from a Secret. A Secret of another type counts as missing,
 * so the author of a job can neither use nor detect one that the operator reads for another purpose.
 */
export class Addresses {
  readonly #options: AddressOptions;
  readonly #secrets: ExpiringCache<Promise<Resolution>>;
  readonly #reads = new Semaphore(CONCURRENT_READS);

  constructor(options: AddressOptions) {
    this.#options = options;
    this.#secrets = new ExpiringCache(options.clock, MAX_CACHE_ENTRIES);
  }

  resolve({ url = '', secretName }: ReceiverSpec, namespace: string): Promise<Resolution> {
    if (secretName === undefined) return Promise.resolve(this.#checked(url, 'its url'));
    const key = `${namespace}/${secretName}`;
    const cached = this.#secrets.get(key);
    if (cached !== undefined) return cached;
    const address = this.#read(namespace, secretName);
    this.#secrets.set(key, address, CACHE_MS);
    return address;
  }

  #checked(url: string, source: string): Resolution {
    const problem = `the platform does not allow ${source}; correct the address, or add a prefix of it to the chart value operator.noticeWebhooks`;
    if (!isAllowedAddress(this.#options.allowed, url)) return { problem };
    // Two spellings of one address must share a queue.
    const { origin, pathname, search } = new URL(url);
    return { url: origin + pathname + search };
  }

  async #read(namespace: string, name: string): Promise<Resolution> {
    const secret = `Secret ${namespace}/${name}`;
    const missing = {
      problem: `there is no ${secret} with the type ${WEBHOOK_SECRET_TYPE} and the key url; a type cannot be changed, so replace a Secret that has another one, or create it: kubectl create secret generic ${name} -n ${namespace} --type=${WEBHOOK_SECRET_TYPE} --from-literal=url=ADDRESS`,
    };
    const release = await this.#reads.acquire();
    try {
      const { type, data } = await this.#options.kube.get<Secret>(SECRETS, { namespace, name });
      if (type !== WEBHOOK_SECRET_TYPE || data?.url === undefined) return missing;
      const address = this.#checked(decode(data.url).trim(), `the address in ${secret}`);
      if ('problem' in address) return address;
      const login = loginOf(data);
      const problem = `the login in ${secret} is invalid; set either the key token, in ASCII without spaces, or the keys username, without a colon, and password`;
      return login === undefined ? { problem } : { ...address, ...login };
    } catch (error) {
      if (isKubeError(error, 'notFound')) return missing;
      if (!isKubeError(error, 'forbidden'))
        return { problem: `the API server did not return ${secret}; Mezzo will try again` };
      const remedy = howToAllow([{ kind: 'Secret', name, forbidden: error.message }], namespace);
      return { problem: `Mezzo may not read ${secret}; ${remedy}`.slice(0, 2048) };
    } finally {
      release();
    }
  }
}

/** A value that was read from a file often ends with a line break. */
const decode = (base64: string): string =>
  Buffer.from(base64, 'base64')
    .toString()
    .replace(/\r?\n$/, '');

/** Returns undefined if the login is invalid. Source: RFC 6750 and RFC 7617. */
function loginOf({
  token,
  username,
  password,
}: NonNullable<Secret['data']>): Pick<Address, 'authorization'> | undefined {
  if (username === undefined && password === undefined) {
    if (token === undefined) return {};
    return /^[!-~]+$/.test(decode(token))
      ? { authorization: `Bearer ${decode(token)}` }
      : undefined;
  }
  if (token !== undefined || username === undefined || password === undefined) return undefined;
  if (decode(username).includes(':')) return undefined;
  const pair = Buffer.from(`${decode(username)}:${decode(password)}`);
  return { authorization: `Basic ${pair.toString('base64')}` };
}

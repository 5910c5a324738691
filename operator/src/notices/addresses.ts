import { isAllowedAddress } from '../../../common/model/isAllowedAddress.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { WEBHOOK_SECRET_TYPE } from '../../../common/schema/crd/notices.ts';
import { SECRETS } from '../../../common/schema/kubeKinds.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { Semaphore } from '../../../common/system/semaphore.ts';
import { howToAllow } from '../runtime/howToAllow.ts';
import type { ReceiverSpec } from './types.ts';

export interface AddressOptions {
  readonly kube: Pick<KubeApi, 'get'>;
  readonly clock: Clock;
  /** Addresses that may be called, with all paths below them. */
  readonly allowed: readonly string[];
}

type Address = { readonly url: string } | { readonly problem: string };

interface Secret extends KubeObject {
  readonly type?: string;
  readonly data?: { readonly url?: string };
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
  readonly #secrets: ExpiringCache<Promise<Address>>;
  readonly #reads = new Semaphore(CONCURRENT_READS);

  constructor(options: AddressOptions) {
    this.#options = options;
    this.#secrets = new ExpiringCache(options.clock, MAX_CACHE_ENTRIES);
  }

  resolve({ url = '', secretName }: ReceiverSpec, namespace: string): Promise<Address> {
    if (secretName === undefined) return Promise.resolve(this.#checked(url, 'its url'));
    const key = `${namespace}/${secretName}`;
    const cached = this.#secrets.get(key);
    if (cached !== undefined) return cached;
    const address = this.#read(namespace, secretName);
    this.#secrets.set(key, address, CACHE_MS);
    return address;
  }

  #checked(url: string, source: string): Address {
    const problem = `the platform does not allow ${source}; correct the address, or add a prefix of it to the chart value operator.noticeWebhooks`;
    return isAllowedAddress(this.#options.allowed, url) ? { url } : { problem };
  }

  async #read(namespace: string, name: string): Promise<Address> {
    const secret = `Secret ${namespace}/${name}`;
    const missing = {
      problem: `there is no ${secret} with the type ${WEBHOOK_SECRET_TYPE} and the key url; a type cannot be changed, so replace a Secret that has another one, or create it: kubectl create secret generic ${name} -n ${namespace} --type=${WEBHOOK_SECRET_TYPE} --from-literal=url=ADDRESS`,
    };
    const release = await this.#reads.acquire();
    try {
      const { type, data } = await this.#options.kube.get<Secret>(SECRETS, { namespace, name });
      if (type !== WEBHOOK_SECRET_TYPE || data?.url === undefined) return missing;
      return this.#checked(
        Buffer.from(data.url, 'base64').toString().trim(),
        `the address in ${secret}`,
      );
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

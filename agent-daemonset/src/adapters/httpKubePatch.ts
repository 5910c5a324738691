import { HttpConnection, textOf } from '../../../common/http/httpConnection.ts';
import { prepare } from '../../../common/kube/objects.ts';
import { objectPath, withQuery } from '../../../common/kube/paths.ts';
import { errorOfReply } from '../../../common/kube/statusError.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import {
  type KubeApi,
  KubeApiError,
  type KubeObject,
  type ObjectKey,
  type PatchOptions,
  type PatchType,
  type ResourceRef,
} from '../../../common/ports/kubeApi.ts';
import { type ApiServerAccess, readAccess } from './apiServerAccess.ts';

export interface HttpKubePatchOptions {
  /** Path of a kubeconfig. If undefined, the Pod's ServiceAccount is used. */
  readonly kubeconfig: string | undefined;
  readonly clock: Clock;
}

/** How long credentials are used before their files are read again. */
const CREDENTIALS_CACHE_MS = 60_000;
const CONNECT_MS = 10_000;
const MAX_REPLY_BYTES = 4 * 1024 * 1024;

const CONTENT_TYPES = {
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
  apply: 'application/apply-patch+yaml',
} as const satisfies Record<PatchType, string>;

interface CachedConnection {
  readonly access: ApiServerAccess;
  readonly http: HttpConnection;
  readonly readMs: number;
}

/**
 * Sends PATCH requests, the agent's only kind of API server call, over one persistent connection.
 * The operator's transport is not used because it would take a third of the agent's memory.
 */
export class HttpKubePatch implements Pick<KubeApi, 'patch'> {
  readonly #options: HttpKubePatchOptions;
  #held: CachedConnection | undefined;

  constructor(options: HttpKubePatchOptions) {
    this.#options = options;
  }

  async patch<T extends KubeObject>(
    ref: ResourceRef,
    key: ObjectKey,
    type: PatchType,
    body: unknown,
    { subresource, fieldManager, force, signal }: PatchOptions = {},
  ): Promise<T> {
    const path = withQuery(objectPath(ref, key, subresource), { fieldManager, force });
    const what = `patch ${path}`;
    try {
      const { access, http } = await this.#connection();
      const reply = await http.send({
        url: new URL(`${access.server}${path}`),
        method: 'PATCH',
        headers: {
          ...access.headers,
          'content-type': CONTENT_TYPES[type],
          accept: 'application/json',
          'user-agent': 'mezzo-agent',
        },
        body: JSON.stringify(body),
        signal: signal ?? AbortSignal.timeout(CONNECT_MS),
      });
      const bodyText = await textOf(reply, MAX_REPLY_BYTES);
      const { statusCode: httpStatus = 0, headers } = reply;
      if (httpStatus >= 200 && httpStatus < 300) return prepare<T>(ref, JSON.parse(bodyText));
      if (httpStatus === 401) this.#forget();
      const retryAfter = headers['retry-after'];
      throw errorOfReply({ httpStatus, bodyText, retryAfter, asked: 'write', what });
    } catch (error) {
      if (error instanceof KubeApiError) throw error;
      const message = errorMessage(error);
      throw new KubeApiError('unavailable', `${what}: ${message}`, { cause: error });
    }
  }

  close(): void {
    this.#forget();
  }

  #forget(): void {
    this.#held?.http.close();
    this.#held = undefined;
  }

  async #connection(): Promise<CachedConnection> {
    const { clock, kubeconfig } = this.#options;
    const readMs = clock.monotonicMs();
    const held = this.#held;
    if (held !== undefined && readMs - held.readMs < CREDENTIALS_CACHE_MS) return held;
    const access = await readAccess(kubeconfig);
    const http =
      held?.access.tlsFingerprint === access.tlsFingerprint
        ? held.http
        : new HttpConnection({ connections: 1, connectMs: CONNECT_MS, tls: access.tls });
    if (held !== undefined && held.http !== http) held.http.close();
    this.#held = { access, http, readMs };
    return this.#held;
  }
}

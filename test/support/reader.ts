import { Agent } from 'node:https';
import { collectionPath, objectPath, withQuery } from '../../common/kube/paths.ts';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { type ApiAccess, adminAccess, apiCall } from '../../local-cluster/apiProbe.ts';
import type { ControlPlane } from '../../local-cluster/controlPlane.ts';

/**
 * Reads cluster-scoped objects and objects in the default namespace, like `kubectl get -o json`. It
 * avoids kubectl because tests poll often, and starting kubectl takes over a hundred times more CPU
 * time than the request.
 */
export class Reader {
  readonly #access: ApiAccess;
  readonly #agent = new Agent({ keepAlive: true });

  constructor(cluster: ControlPlane) {
    this.#access = adminAccess(cluster);
  }

  async list<T>(ref: ResourceRef, labelSelector?: string): Promise<readonly T[]> {
    const path = withQuery(collectionPath(ref, 'default'), { labelSelector });
    return (await this.#read<{ readonly items: readonly T[] }>(path)).items;
  }

  async get<T>(ref: ResourceRef, name: string): Promise<T> {
    return await this.#read<T>(objectPath(ref, { name, namespace: 'default' }));
  }

  async #read<T>(path: string): Promise<T> {
    const { status, body } = await apiCall(this.#access, { path, agent: this.#agent });
    if (status !== 200) throw new Error(`GET ${path} answered ${status}: ${body}`);
    return JSON.parse(body) as T;
  }
}

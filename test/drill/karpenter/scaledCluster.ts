import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PLACEHOLDER_LABEL } from '../../../common/model/labels.ts';
import { API_VERSION } from '../../../common/schema/apiGroup.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { adminAccess, apiCall } from '../../../local-cluster/apiProbe.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';

const WAIT = { timeoutMs: 240_000, pollMs: 1_000 };

/** Reads and changes a cluster whose nodes come from Karpenter. */
export class ScaledCluster {
  readonly cluster: TestCluster;
  readonly #say: (line: string) => void;

  constructor(cluster: TestCluster, say: (line: string) => void) {
    this.cluster = cluster;
    this.#say = say;
  }

  /** Takes a command line without quotes. */
  kubectl(line: string): Promise<string> {
    return this.cluster.kubectl(line.split(' '));
  }

  async put(kind: string, name: string, spec: object): Promise<void> {
    await this.cluster.apply(
      JSON.stringify({ apiVersion: API_VERSION, kind, metadata: { name }, spec }),
    );
  }

  nodes(): Promise<readonly Node[]> {
    return this.#list('nodes');
  }

  placeholders(): Promise<readonly Pod[]> {
    return this.#list(`pods?labelSelector=${PLACEHOLDER_LABEL}`);
  }

  running(): Promise<readonly Pod[]> {
    return this.#list('pods?fieldSelector=status.phase=Running');
  }

  /** Counts every node that Karpenter has ordered, including those that it has removed again. */
  async ordered(): Promise<number> {
    const log = await readFile(join(this.cluster.dir, 'karpenter.log'), 'utf8');
    return log.split('"created nodeclaim"').length - 1;
  }

  /** Waits until a list has this length, and returns the seconds that it took. */
  async until(what: 'nodes' | 'placeholders' | 'running', count: number): Promise<number> {
    const startMs = performance.now();
    await waitFor(
      `${count} ${what}`,
      async () => (await this[what]()).length === count || undefined,
      WAIT,
    );
    const seconds = (performance.now() - startMs) / 1000;
    this.#say(
      `  ${count} ${what} after ${seconds.toFixed(1)} s; ${await this.ordered()} nodes ordered so far`,
    );
    return seconds;
  }

  async #list<Item>(path: string): Promise<readonly Item[]> {
    const { body } = await apiCall(adminAccess(this.cluster), { path: `/api/v1/${path}` });
    return (JSON.parse(body) as { readonly items: readonly Item[] }).items;
  }
}

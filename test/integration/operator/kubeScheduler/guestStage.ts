import { expect } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { waitFor } from '../../../../local-cluster/support/waitFor.ts';
import { NAMESPACE, type OperatorCluster } from '../operatorCluster.ts';

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: object;
}

export function resourceOf({ apiVersion, kind }: Manifest): ResourceRef {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  return { group, version, kind, plural: `${kind.toLowerCase()}s`, namespaced: true };
}

/** Repeats `check` until its expectations hold, and returns its result. */
export async function untilPasses<T>(check: () => Promise<T>, pollMs = 250): Promise<T> {
  const attempt = async () => ({ result: await check() });
  return (await waitFor('the expectation', attempt, { timeoutMs: 45_000, pollMs })).result;
}

/** The node that Mezzo nominated. Kubernetes may clear the status field, but the annotation stays. */
export const nominatedNode = (pod: Pod | undefined) =>
  pod?.metadata.annotations?.[ANNOTATION.agent];

export const uids = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata.uid);

export function expectOnNominatedNodes(pods: readonly Pod[]): void {
  expect(pods.map(({ spec }) => spec.nodeName ?? 'no node')).toEqual(pods.map(nominatedNode));
}

type State = 'Gated' | 'Pending' | 'Running' | 'Succeeded';

function stateOf({ metadata, spec, status }: Pod): string {
  if (metadata.deletionTimestamp !== undefined) return 'Terminating';
  return spec.schedulingGates?.length ? 'Gated' : String(status?.phase);
}

/** Creates and observes the workloads of one test, in the admitted namespace. */
export class GuestStage {
  readonly #all: OperatorCluster;
  readonly #created: Manifest[] = [];

  constructor(all: OperatorCluster) {
    this.#all = all;
  }

  async create<T extends Manifest>(manifest: T): Promise<T> {
    this.#created.push(manifest);
    const metadata = { ...manifest.metadata, namespace: NAMESPACE };
    return await this.#all.kube.create(resourceOf(manifest), { ...manifest, metadata });
  }

  change(manifest: Manifest, spec: object): Promise<void> {
    return this.#all.change(resourceOf(manifest), manifest.metadata.name, { spec });
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.#all.cluster.kubectl([...args, `--namespace=${NAMESPACE}`]);
  }

  /** Waits until the Pods of an app are in exactly these states, and returns them sorted by name. */
  pods(app: string, expected: { readonly [state in State]?: number }): Promise<readonly Pod[]> {
    return untilPasses(async () => {
      const { items } = await this.#all.kube.list<Pod>(PODS, {
        namespace: NAMESPACE,
        labelSelector: `app=${app}`,
      });
      const counts: Record<string, number> = {};
      for (const state of items.map(stateOf)) counts[state] = (counts[state] ?? 0) + 1;
      expect({ app, ...counts }).toEqual({ app, ...expected });
      return items;
    });
  }

  /** Waits until the object's status matches. */
  status(manifest: Manifest, status: object): Promise<void> {
    const read = () => this.#all.get<KubeObject>(resourceOf(manifest), manifest.metadata.name);
    return untilPasses(async () => expect(await read()).toMatchObject({ status }));
  }

  /** Waits until `kubectl describe pod` prints a matching line. */
  described(pod: Pod | undefined, line: RegExp): Promise<void> {
    const describe = () => this.kubectl('describe', `pod/${pod?.metadata.name}`);
    return untilPasses(async () => expect(await describe()).toMatch(line), 1_000);
  }

  /** Deletes the workloads, and waits until their Pods are gone. */
  async clear(): Promise<void> {
    for (const manifest of this.#created.toReversed()) {
      const { name } = manifest.metadata;
      if (manifest.kind === 'StatefulSet') {
        // Mezzo would keep the room of a member for its successor, so the Pods are orphaned first.
        await this.kubectl('delete', 'statefulset', name, '--cascade=orphan');
        await this.kubectl('delete', 'pods', `-l=app=${name}`, '--wait=false');
      } else await this.#all.remove(resourceOf(manifest), name);
    }
    await untilPasses(async () => {
      const { items } = await this.#all.kube.list(PODS, { namespace: NAMESPACE });
      expect(items.map(({ metadata }) => metadata.name)).toEqual([]);
    });
  }
}

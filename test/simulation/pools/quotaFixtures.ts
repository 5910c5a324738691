import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POOLS, QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import type { OperatorWorld } from '../../support/operatorWorld.ts';
import { isTerminal } from '../podFacts.ts';

export const relabel = ({ api }: OperatorWorld, name: string, kind: string) =>
  api.patch(NODES, { name }, 'merge', { metadata: { labels: { kind } } });

/** Creates one Pool for each key, in this order, and puts the listed nodes into it. */
export function makePools(all: OperatorWorld, nodes: Record<string, readonly string[]>): void {
  for (const [at, [kind, names]] of Object.entries(nodes).entries()) {
    all.make(POOLS, kind, { selector: { kind }, order: at + 1 });
    for (const name of names) relabel(all, name, kind);
  }
}

export const limitIn = (name: string, cpus: string) => ({ name, limits: { cpus } });
export const guaranteeIn = (name: string, cpus: string) => ({ name, guarantees: { cpus } });

export const makeQuota = (all: OperatorWorld, role: string, spec: object) =>
  all.make(QUOTAS, role.replaceAll('/', '-'), { role, ...spec });

/** Returns a function that gives the most CPUs that Pods have had on a node since this call. */
export function peakOn({ api }: OperatorWorld, node: string): () => number {
  let peakMillis = 0;
  api.onCommit(() => {
    const pods = ([...api.all(PODS)] as Pod[]).filter(
      (pod) => pod.spec.nodeName === node && !isTerminal(pod),
    );
    peakMillis = Math.max(
      peakMillis,
      pods.reduce((sum, pod) => sum + (podRequests(pod)['cpus'] ?? 0), 0),
    );
  });
  return () => peakMillis / 1000;
}

import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, API_VERSION, POOLS, QUOTAS, ROLES } from '../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from './fakeApiServer.ts';
import { nodeOf } from './operatorWorld.ts';

/**
 * The steps that build a cluster with 8 H100 and 8 T4. Role a fills the H100. Role b then waits for
 * its guarantee there, and runs on T4 up to its limit.
 */
export const TWO_POOLS = {
  roles(api: FakeApiServer): void {
    for (const path of ['a', 'b']) make(api, ROLES, path, { path });
  },
  nodes(api: FakeApiServer): void {
    for (const model of ['H100', 'T4', '']) {
      const name = `${model.toLowerCase() || 'cpu'}-1`;
      const size = {
        cpu: '32',
        memory: '64Gi',
        pods: '110',
        ...(model && { 'nvidia.com/gpu': '8' }),
      };
      api.create(NODES, nodeOf(name, size, { metadata: { name, labels: { model } } }));
    }
  },
  pool: (api: FakeApiServer): void => make(api, POOLS, 'gpu', { byLabel: 'model' }),
  jobsOfA(api: FakeApiServer): void {
    make(api, ADHOC_JOBS, 'train', job('a', 8, 'gpu/H100'));
    make(api, ADHOC_JOBS, 'prepare', job('a', 2, 'default'));
  },
  quota(api: FakeApiServer): void {
    const pools = [
      { name: 'gpu/H100', guarantees: { gpus: '4' } },
      { name: 'gpu/T4', limits: { gpus: '2' } },
    ];
    make(api, QUOTAS, 'b', { role: 'b', pools });
  },
  jobsOfB(api: FakeApiServer): void {
    make(api, ADHOC_JOBS, 'tune', job('b', 6, 'gpu/H100'));
    make(api, ADHOC_JOBS, 'infer', job('b', 3, 'gpu/T4'));
  },
};

function job(role: string, instances: number, pool: string): object {
  const resources = { cpus: '1', mem: '1Gi', ...(pool !== 'default' && { gpus: '1' }) };
  return { role, instances, pools: [pool], template: { image: 'runs:0', resources } };
}

function make(api: FakeApiServer, ref: ResourceRef, name: string, spec: object): void {
  const metadata = { name, ...(ref.namespaced && { namespace: 'apps' }) };
  api.create(ref, { apiVersion: API_VERSION, kind: ref.kind, metadata, spec } as KubeObject);
}

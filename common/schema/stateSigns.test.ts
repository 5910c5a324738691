import { expect, test } from '@jest/globals';
import type { PodVolume } from './kubeObjects.ts';
import { stateSignOf } from './stateSigns.ts';

interface Given {
  readonly image?: string;
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly restartPolicy?: 'Never';
  readonly volumes?: readonly PodVolume[];
}

const claim = (readOnly: boolean) => [
  { name: 'v', persistentVolumeClaim: { claimName: 'data', readOnly } },
];

test.each<[Given, string | undefined]>([
  [{}, undefined],
  [{ kind: 'StatefulSet' }, 'belongs to a StatefulSet'],
  [{ kind: 'Cluster', apiVersion: 'postgresql.cnpg.io/v1' }, 'is managed by postgresql.cnpg.io'],
  [{ image: 'redis' }, 'runs the image redis'],
  [
    { image: 'example.com:5000/db/postgres:16@sha256:ab' },
    'runs the image example.com:5000/db/postgres',
  ],
  [{ image: 'example.com/mssql/server:2022' }, 'runs the image example.com/mssql/server'],
  [{ image: 'bitnami/redis-exporter:1' }, undefined],
  [{ image: 'prometheus/node-exporter' }, undefined],
  [{ image: 'shop:postgres' }, undefined],
  [{ volumes: claim(false) }, 'mounts the claim data'],
  [{ volumes: claim(true) }, undefined],
  [{ kind: 'Job', image: 'postgres', volumes: claim(false) }, undefined],
  [{ kind: 'TaskRun', restartPolicy: 'Never', volumes: claim(false) }, undefined],
  [{ kind: 'Store', restartPolicy: 'Never', image: 'redis' }, 'runs the image redis'],
  [
    { kind: 'VirtualMachineInstance', apiVersion: 'kubevirt.io/v1', restartPolicy: 'Never' },
    'is managed by kubevirt.io',
  ],
])('the sign of state in %j is: %s', (given, sign) => {
  const { image = 'web:1', kind = 'ReplicaSet', apiVersion = 'apps/v1', volumes = [] } = given;
  const ownerReferences = [{ apiVersion, kind, name: 'a', uid: 'a', controller: true }];
  const { restartPolicy = 'Always' } = given;
  const spec = { containers: [{ name: 'a', image }], volumes, restartPolicy };
  expect(stateSignOf({ metadata: { name: 'a', ownerReferences }, spec })).toBe(sign);
});

test.each<[string[], string | undefined]>([
  [['worker:1', 'hashicorp/vault:1.21'], undefined],
  [['worker:1', 'hashicorp/consul-enterprise:1.20'], undefined],
  [['worker:1', 'memcached:1.6'], undefined],
  [['hashicorp/vault:1.21', 'istio/proxyv2:1.27'], 'runs the image hashicorp/vault'],
  [['istio/proxyv2:1.27', 'etcd:3.5'], 'runs the image etcd'],
  [['worker:1', 'hashicorp/vault:1.21', 'postgres:16'], 'runs the image postgres'],
])('the sign of state in the containers %j is: %s', (images, sign) => {
  const containers = images.map((image, at) => ({ name: `c${at}`, image }));
  expect(stateSignOf({ metadata: { name: 'a' }, spec: { containers } })).toBe(sign);
});

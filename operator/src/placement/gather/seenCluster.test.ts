import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { NAMESPACES } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import type { SeenPod } from '../podRules/seen.ts';
import { CachedCluster } from './seenCluster.ts';

const terms = [{ topologyKey: 'zone', labelSelector: {} }];
const avoiding = {
  podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms },
};

const podOn = (nodeName: string, app: string, more: Partial<Pod['spec']> = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: app, namespace: 'apps', labels: { app } },
  spec: { nodeName, containers: [{ name: 'a', image: 'a:1' }], ...more },
  status: RUNNING,
});
const appsOf = (pods: readonly SeenPod[]): ReadonlySet<unknown> =>
  new Set(pods.map(({ placement }) => placement.labels['app']));

test('every Pod counts for placement from launch until it ends, including foreign Pods', () => {
  const all = new OperatorWorld(new FakeClock());
  all.pod(podOn('node-1', 'foreign'));
  all.pod(podOn('node-1', 'shy', { affinity: avoiding }));
  all.pod({ ...podOn('node-1', 'over', { affinity: avoiding }), status: { phase: 'Succeeded' } });
  all.pod(taskPod({ agent: 'node-2' }));
  const coming = [
    podOn('node-2', 'coming', { affinity: avoiding }),
    // This Pod's create request has completed, and it is already in the cache.
    podOn('node-1', 'foreign'),
  ];
  const cluster = new CachedCluster(all.world, () => coming);
  expect(appsOf(cluster.podsOn('node-1'))).toEqual(new Set(['foreign', 'shy']));
  expect(appsOf(cluster.podsOn('node-2'))).toEqual(new Set(['coming', undefined]));
});

test('a namespace has the labels of its Namespace object, and always a label with its own name', () => {
  const all = new OperatorWorld(new FakeClock());
  all.api.create(NAMESPACES, { metadata: { name: 'apps', labels: { team: 'web' } } });
  const cluster = new CachedCluster(all.world, () => []);
  expect(cluster.labelsOfNamespace('apps')).toEqual({
    team: 'web',
    'kubernetes.io/metadata.name': 'apps',
  });
  expect(cluster.labelsOfNamespace('bank')).toEqual({ 'kubernetes.io/metadata.name': 'bank' });
});

test('a lost task counts for placement only if its node is ready again', () => {
  const all = new OperatorWorld(new FakeClock());
  all.pod(taskPod({ status: RUNNING, annotations: { [ANNOTATION.lost]: 'true' } }));
  expect(new CachedCluster(all.world, () => []).podsOn('node-1')).toHaveLength(0);
  all.node('node-1', { cpu: '4' });
  expect(new CachedCluster(all.world, () => []).podsOn('node-1')).toHaveLength(1);
});

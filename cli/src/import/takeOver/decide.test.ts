import { expect, test } from '@jest/globals';
import {
  autoscalersOf,
  type DeploymentObject,
  decideHandover,
  instancesFor,
  type Neighbour,
} from './decide.ts';
import { autoscalerObstacle } from './obstacle.ts';

const labels = { app: 'web', tier: 'front' };
const deployment: DeploymentObject = {
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: { template: { metadata: { labels } } },
};
const service = (name: string, selector: { readonly [label: string]: string }): Neighbour => ({
  kind: 'Service',
  metadata: { name },
  spec: { selector },
});
const pod = (owner: string, more: object = {}): Neighbour => ({
  kind: 'Pod',
  metadata: {
    name: `${owner}-x`,
    labels,
    ownerReferences: [{ kind: 'ReplicaSet', name: owner }],
  },
  spec: {},
  ...more,
});
const handover = (...neighbours: readonly Neighbour[]) =>
  decideHandover(deployment, 'web', neighbours);

test("switches a Service to the job only if the Service selects the Deployment's Pods", () => {
  const others = [service('api', { app: 'api' }), service('outside', {})];
  expect(handover(service('web', { app: 'web' }), ...others, pod('web-5d9c'))).toEqual({
    changes: [
      { kind: 'Service', name: 'web', spec: { selector: { app: null, 'mezzo.dev/job': 'web' } } },
    ],
    shared: [],
  });
});

test('leaves a Service unchanged if it also selects other running Pods', () => {
  const front = service('front', { tier: 'front' });
  const canary = pod('web-canary-7f6b');
  expect(handover(front, canary)).toEqual({ changes: [], shared: ['front'] });
  const ended = { ...canary, status: { phase: 'Succeeded' } };
  expect(handover(front, ended)).toMatchObject({ changes: [{ name: 'front' }], shared: [] });
});

test("ignores the job's own Pods, so that an interrupted take-over can resume", () => {
  const metadata = { name: 'web-0', labels: { ...labels, 'mezzo.dev/job': 'web' } };
  expect(handover(service('web', labels), pod('job', { metadata })).shared).toEqual([]);
});

const scaler = (name: string, kind = 'Deployment'): Neighbour => ({
  kind: 'HorizontalPodAutoscaler',
  metadata: { name },
  spec: { scaleTargetRef: { kind, name } },
});

test("retargets the Deployment's autoscaler to the job", () => {
  expect(handover(scaler('web'), scaler('api')).changes).toEqual([
    {
      kind: 'HorizontalPodAutoscaler',
      name: 'web',
      spec: {
        scaleTargetRef: { apiVersion: 'mezzo.dev/v1alpha1', kind: 'ServiceJob', name: 'web' },
      },
    },
  ]);
});

test.each([
  ['Services still lead to the Deployment', service('web', labels), 3],
  ['a Service leads to the job', service('web', { 'mezzo.dev/job': 'web' }), 9],
  ['an autoscaler scales the job', scaler('web', 'ServiceJob'), 9],
])('when %s, a repeated take-over keeps enough instances', (_, neighbour, expected) => {
  const job = { kind: 'ServiceJob', metadata: { name: 'web' }, spec: { role: '*', instances: 9 } };
  const scaled = { ...deployment, spec: { ...deployment.spec, replicas: 3 } };
  expect(instancesFor({ deployment: scaled, job, neighbours: [neighbour] })).toBe(expected);
});

const scaledObject = (metadata = {}): Neighbour => ({
  kind: 'ScaledObject',
  metadata: { name: 'queue' },
  spec: { scaleTargetRef: { name: 'web' }, triggers: [{ metadata }] },
});
const kedaScaler: Neighbour = {
  ...scaler('web'),
  metadata: {
    name: 'keda-hpa-queue',
    ownerReferences: [{ kind: 'ScaledObject', name: 'queue', controller: true }],
  },
};

test.each([
  ['that owns an autoscaler', [kedaScaler, scaledObject()]],
  ['that is paused, and so has no autoscaler', [scaledObject()]],
])('retargets a ScaledObject %s', (_, neighbours) => {
  expect(autoscalerObstacle(autoscalersOf('web', neighbours))).toBeUndefined();
  expect(handover(...neighbours).changes).toMatchObject([
    { kind: 'ScaledObject', name: 'queue', spec: { scaleTargetRef: { kind: 'ServiceJob' } } },
  ]);
});

test.each([
  ['belongs to ScaledObject queue', kedaScaler],
  ['uses hostFromEnv', scaledObject({ hostFromEnv: 'BROKER' })],
])('keeps a Deployment whose only visible autoscaler %s', (reason, autoscaler) => {
  expect(autoscalerObstacle(autoscalersOf('web', [autoscaler]))).toContain(reason);
});

import { expect, test } from '@jest/globals';
import type { JobObject } from '../../objects.ts';
import type { JobManifest } from '../types.ts';
import type { DeploymentObject } from './decide.ts';
import { isOfSameOrigin, obstacleOf, withOrigin } from './obstacle.ts';

const template = {
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'main', image: 'web:1' }] },
};
const job: JobManifest = {
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name: 'web' },
  spec: { role: '*', podTemplate: template },
};
const obstacle = (spec: object, status: object = { replicas: 2, updatedReplicas: 2 }) => {
  const deployment: DeploymentObject = {
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { template, ...spec },
    status,
  };
  return obstacleOf(deployment, job);
};

test.each<[object]>([
  [{}],
  [{ type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%' } }],
  [{ rollingUpdate: { maxSurge: 1 } }],
])('moves a Deployment whose strategy allows extra Pods: %j', (strategy) => {
  expect(obstacle({ strategy })).toBeUndefined();
});

test.each<[object]>([
  [{ type: 'Recreate' }],
  [{ rollingUpdate: { maxSurge: 0 } }],
  [{ rollingUpdate: { maxSurge: '0%' } }],
])('does not move a Deployment whose strategy allows no extra Pods: %j', (strategy) => {
  expect(obstacle({ strategy })).toContain('does not allow extra Pods');
});

test('does not move a Deployment whose rollout is paused, because the job would complete that rollout', () => {
  expect(obstacle({}, { replicas: 4, updatedReplicas: 1 })).toContain('let its rollout end');
});

test('does not move a Deployment whose image or labels differ from the file', () => {
  const labels = { app: 'web', team: 'shop' };
  const containers = [{ name: 'main', image: 'web:1.7' }];
  const running = { metadata: { labels }, spec: { containers } };
  expect(obstacle({ template: running })).toContain(
    'as it lacks image web:1.7 in container main, label team: shop: import what',
  );
});

const other = { ...template, spec: { containers: [{ name: 'main', image: 'other:1' }] } };
const newer = { ...template, spec: { containers: [{ name: 'main', image: 'web:2' }] } };
const there = (podTemplate: object | undefined, from?: string) => {
  const { kind, metadata } = from === undefined ? job : withOrigin(job, from);
  return { kind, metadata, spec: { role: '*', ...(podTemplate && { podTemplate }) } } as JobObject;
};

test.each([
  ['was made by an earlier call, before a new version came', there(newer, 'deployment/web'), true],
  ['was imported and applied by hand', there(template), true],
  ['has a template of its own', there(undefined), false],
  ['runs another program', there(other), false],
  [
    'was another Deployment, whose name was cut to the same',
    there(template, 'deployment/w'),
    false,
  ],
])(
  'checks whether an existing job of the same name was imported from this Deployment: the job %s',
  (_which, found, isSame) => {
    expect(isOfSameOrigin(found, withOrigin(job, 'deployment/web'))).toBe(isSame);
  },
);

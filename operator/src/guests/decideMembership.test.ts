import { expect, test } from '@jest/globals';
import type { Pod, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import {
  dependsOn,
  jobSet,
  leaderWorkerSet,
  type Manifest,
  mpiJob,
  objectOf,
  pyTorchJob,
  rayCluster,
  replicatedJob,
} from '../../../test/support/trainingManifests.ts';
import { decideMembership } from './decideMembership.ts';
import { readSettings } from './rules/settings.ts';

const spec = { containers: [{ name: 'main', image: 'app' }] };
const template = { spec };
const having = (annotations: Record<string, string>): PodTemplateSpec => ({
  metadata: { annotations },
  spec,
});
const pods = (replicas: number, more = {}) => ({ replicas, template, ...more });

interface Case {
  readonly owner: Manifest;
  readonly pod: Partial<Pod['metadata']>;
  /** Further fields of the owner. */
  readonly more?: object;
}

function memberOf({ owner, pod, more }: Case) {
  const object = { ...objectOf(owner, { name: 'a' }), ...more };
  return decideMembership(
    { metadata: { name: 'a-0', ...pod }, spec },
    { kind: owner.ref.kind, name: 'a' },
    object,
  );
}

const ofJob = (name: string) => ({ labels: { 'jobset.sigs.k8s.io/replicatedjob-name': name } });
const HEAD = { labels: { 'ray.io/node-type': 'head' } };
const WORKER = {
  labels: {
    'training.kubeflow.org/replica-type': 'worker',
    'training.kubeflow.org/job-role': 'worker',
  },
};
const X = replicatedJob('x', 1, template);
const STEPS = jobSet([
  X,
  replicatedJob('y', 2, template, { replicas: 3, ...dependsOn('x', 'Complete') }),
  replicatedJob('z', 1, template, dependsOn('y', 'Ready')),
]);
const ELASTIC_RAY = rayCluster(template, pods(5, { minReplicas: 2 }));
const kubeflow = (kind: string, fields: object): Manifest => ({
  ref: { ...pyTorchJob({}).ref, kind },
  spec: fields,
});
const AT_LEAST_3 = { runPolicy: { schedulingPolicy: { minAvailable: 3 } } };

// biome-ignore format: a table
test.each<Case & { readonly when: string; readonly parts: string | undefined }>([
  { when: 'other jobs wait for its completion', owner: STEPS, pod: ofJob('x'), parts: '1 x' },
  { when: 'a job waits for its readiness', owner: STEPS, pod: ofJob('y'), parts: '6 y, 1 z later' },
  { when: 'a job has succeeded', owner: STEPS, pod: ofJob('z'), more: { status: { replicatedJobsStatus: [{ name: 'y', succeeded: 3 }] } }, parts: '0 y, 1 z later' },
  { when: 'one of three Jobs has succeeded', owner: STEPS, pod: ofJob('z'), more: { status: { replicatedJobsStatus: [{ name: 'y', succeeded: 1 }] } }, parts: '6 y later, 1 z later' },
  { when: 'jobs start in order', owner: jobSet([X, replicatedJob('y', 2, template)], { startupPolicy: { startupPolicyOrder: 'InOrder' } }), pod: ofJob('x'), parts: '1 x, 2 y later' },
  { when: 'completions are below parallelism', owner: jobSet([{ name: 'x', template: { spec: { parallelism: 4, completions: 2, template } } }]), pod: ofJob('x'), parts: '2 x' },
  { when: 'another job has its own gang', owner: jobSet([X, replicatedJob('y', 2, having({ 'mezzo.dev/gang-size': '2' }))]), pod: ofJob('x'), parts: '1 x' },
  { when: 'jobs name different roles', owner: jobSet(['x', 'y'].map((name) => replicatedJob(name, 2, having({ 'mezzo.dev/role': name })))), pod: ofJob('y'), parts: '2 y' },
  { when: 'a group has an older size', owner: leaderWorkerSet(8, template), pod: { annotations: { 'leaderworkerset.sigs.k8s.io/size': '3' } }, parts: '1 leader, 2 worker' },
  { when: 'a leader has no workers', owner: leaderWorkerSet(1, template), pod: {}, parts: undefined },
  { when: 'a replica has several hosts', owner: rayCluster(template, pods(5, { minReplicas: 2, numOfHosts: 4 })), pod: HEAD, parts: '1 head, 8 gpu worker' },
  { when: 'a RayCluster has a fixed size', owner: rayCluster(template, pods(5)), pod: HEAD, parts: '1 head, 5 gpu worker' },
  { when: 'a RayCluster scales from 0', owner: rayCluster(template, pods(5), { enableInTreeAutoscaling: true }), pod: HEAD, parts: '1 head, 0 gpu worker' },
  { when: 'a group is suspended', owner: rayCluster(template, pods(5, { minReplicas: 2, suspend: true })), pod: HEAD, parts: '1 head, 0 gpu worker' },
  { when: 'a RayJob is not submitted yet', owner: ELASTIC_RAY, pod: HEAD, more: { job: {} }, parts: '1 head, 5 gpu worker, 1 submitter later' },
  { when: 'a RayJob was submitted by HTTP', owner: ELASTIC_RAY, pod: HEAD, more: { job: { spec: { submissionMode: 'HTTPMode' }, status: { dashboardURL: 'a:8265' } } }, parts: '1 head, 2 gpu worker' },
  { when: 'a PyTorchJob has a master', owner: pyTorchJob({ Master: pods(1), Worker: pods(3) }), pod: WORKER, parts: '1 master, 3 worker' },
  { when: 'a PyTorchJob is elastic', owner: pyTorchJob({ Worker: pods(8) }, { elasticPolicy: { minReplicas: 3 } }), pod: WORKER, parts: '1 first worker, 2 worker' },
  { when: 'a TFJob has a chief', owner: kubeflow('TFJob', { tfReplicaSpecs: { Chief: pods(1), PS: pods(2), Evaluator: pods(1), Worker: pods(3) } }), pod: WORKER, parts: '1 chief, 2 ps, 1 evaluator, 3 worker' },
  { when: 'a TFJob has a minimum', owner: kubeflow('TFJob', { tfReplicaSpecs: { PS: pods(1), Worker: pods(4) }, ...AT_LEAST_3 }), pod: WORKER, parts: '1 first worker, 1 ps, 1 worker' },
  { when: 'an XGBoostJob has a master', owner: kubeflow('XGBoostJob', { xgbReplicaSpecs: { Master: pods(1), Worker: pods(2) } }), pod: WORKER, parts: '1 master, 2 worker' },
  { when: 'a JAXJob has only workers', owner: kubeflow('JAXJob', { jaxReplicaSpecs: { Worker: pods(4) } }), pod: WORKER, parts: '1 first worker, 3 worker' },
  { when: 'a PaddleJob has two masters', owner: kubeflow('PaddleJob', { paddleReplicaSpecs: { Master: pods(2), Worker: pods(4) }, ...AT_LEAST_3 }), pod: WORKER, parts: '2 master, 1 worker' },
  { when: 'an MPIJob has a minimum', owner: mpiJob(template, pods(4), AT_LEAST_3), pod: WORKER, parts: '1 launcher, 2 worker' },
  { when: 'a launcher waits for all workers', owner: mpiJob(template, pods(4), { ...AT_LEAST_3, launcherCreationPolicy: 'WaitForWorkersReady' }), pod: WORKER, parts: '1 launcher later, 4 worker' },
])('the gang is $parts if $when', ({ parts, ...given }) => {
  const seen = memberOf(given)?.parts.map(({ name, minCount, startsLater }) => `${minCount} ${name}${startsLater ? ' later' : ''}`);
  expect(seen?.join(', ')).toBe(parts);
});

test("the head's template has the autoscaler, whose numeric limits become requests", () => {
  const autoscalerOptions = { resources: { limits: { cpu: 2 } } };
  const owner = rayCluster(template, pods(1), { enableInTreeAutoscaling: true, autoscalerOptions });
  expect(memberOf({ owner, pod: HEAD })?.parts[0]?.template.spec).toMatchObject({
    containers: [{}, { resources: { requests: { cpu: '2' } } }],
  });
});

test("a member takes the settings that it lacks from its gang, and Mezzo's win over Kueue's", () => {
  const launcher = having({
    'mezzo.dev/tier': 'production',
    'kueue.x-k8s.io/podset-required-topology': 'block',
    'kueue.x-k8s.io/podset-preferred-topology': 'rack',
  });
  const member = memberOf({ owner: mpiJob(launcher, pods(2)), pod: WORKER });
  const settingsWith = (labels: Record<string, string>) =>
    readSettings(
      { metadata: { name: 'a', labels }, spec },
      member && { of: member.owner, isRead: true, member },
    );
  expect(settingsWith({})).toMatchObject({
    tier: 'production',
    gang: { size: 3, topologyKey: 'block', preferredTopologyKey: 'rack' },
  });
  expect(settingsWith({ 'mezzo.dev/topology-key': 'zone' }).gang?.topologyKey).toBe('zone');
});

const ONCE = { name: 'x', template: { spec: { template, backoffLimit: 0 } } };
const RAY = { headGroupSpec: { template } };

test.each([
  ['JobSet', true, { spec: { replicatedJobs: [ONCE] } }],
  ['JobSet', false, { spec: { replicatedJobs: [ONCE], failurePolicy: { maxRestarts: 1 } } }],
  [
    'JobSet',
    false,
    { spec: { replicatedJobs: [{ name: 'x', template: { spec: { template } } }] } },
  ],
  [
    'PyTorchJob',
    true,
    { spec: { pytorchReplicaSpecs: { Worker: pods(2, { restartPolicy: 'Never' }) } } },
  ],
  ['PyTorchJob', false, { spec: { pytorchReplicaSpecs: { Worker: pods(2) } } }],
  [
    'MPIJob',
    true,
    { spec: { mpiReplicaSpecs: { Worker: pods(2) }, runPolicy: { backoffLimit: 0 } } },
  ],
  ['RayCluster', true, { spec: RAY, job: {} }],
  ['RayCluster', false, { spec: RAY, job: { spec: { backoffLimit: 1 } } }],
  ['RayCluster', false, { spec: RAY }],
])('a %s has no retries: %s (row %#)', (kind, hasNoRetries, fields) => {
  const metadata = {
    name: 'a',
    labels: { ...ofJob('x').labels, ...HEAD.labels, ...WORKER.labels },
  };
  const member = decideMembership({ metadata, spec }, { kind, name: 'a' }, { metadata, ...fields });
  expect(member).toMatchObject({ hasNoRetries });
});

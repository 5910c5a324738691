import { expect, test } from '@jest/globals';
import { extendedExpiry } from './lifetime.ts';
import { planStage, type Situation, type StageRequest } from './planStage.ts';
import type { JobManifest, StageKind } from './types.ts';

const manifest = <Spec>(kind: StageKind, name: string, spec: Spec) => ({
  apiVersion: 'v',
  kind,
  metadata: { name, namespace: 'shared' },
  spec,
});
const template = { image: 'shop:1' };
const SMALL = { role: 'dev', tier: 'preemptible', instances: 1 };
const pod = (spec: object) => ({ podTemplate: { spec } });

function plan(
  spec: object,
  request: Partial<StageRequest> = {},
  situation: Partial<Situation> = {},
) {
  const kind = 'jobTemplate' in spec ? 'CronJob' : 'ServiceJob';
  const base = {
    stage: manifest('Stage', 'shared', {
      role: 'staging',
      defaultRole: 'dev',
      expiresAt: '1971-01-01T00:00:00Z',
    }),
    jobs: [manifest(kind, 'cart', spec) as JobManifest, manifest('ServiceJob', 'db', { template })],
    services: [
      manifest('Service', 'api', {
        type: 'NodePort',
        selector: { app: 'cart' },
        clusterIP: '10.0.0.1',
        ports: [{ port: 80, nodePort: 30080 }],
      }),
    ],
  };
  return planStage(
    { name: 'ann', owner: 'ann', copies: ['cart'], ...request },
    { base, nowMs: 0, ...situation },
  );
}

test.each<[string, object, object]>([
  [
    "drops the original's rank, budget, rollout and webhook",
    {
      template,
      instances: 9,
      priority: 5,
      perAgent: true,
      sla: {},
      update: { revision: 3 },
      notify: {},
    },
    { template },
  ],
  [
    'keeps a gang startable',
    { template, gang: { minCount: 3 } },
    { template, gang: { minCount: 3 }, instances: 3 },
  ],
  [
    'does not wait for a job that is only in the base',
    { template, after: [{ job: 'db' }] },
    { template },
  ],
  [
    'is not exposed',
    {
      template,
      discovery: { type: 'NodePort', annotations: {}, ports: [{ port: 1, nodePort: 2 }] },
    },
    { template, discovery: { ports: [{ port: 1 }] } },
  ],
  [
    'has no host port',
    pod({ containers: [{ ports: [{ containerPort: 1, hostPort: 1 }] }] }),
    pod({ containers: [{ ports: [{ containerPort: 1 }] }] }),
  ],
  [
    'mounts no claim',
    { template: { volumes: [{ name: 'a', persistentVolumeClaim: { claimName: 'b' } }] } },
    { template: { volumes: [{ name: 'a', emptyDir: {} }] } },
  ],
  [
    'clones no volume',
    { template, volumeClaimTemplates: [{ spec: { dataSource: {}, selector: {} } }] },
    { template, volumeClaimTemplates: [{ spec: {} }] },
  ],
])('a copy %s', (_, original, copy) => {
  expect(plan(original)).toHaveProperty('value.jobs.0.job.spec', { ...SMALL, ...copy });
});

test('a copy waits for a parent that is copied too', () => {
  const after = [{ job: 'db' }];
  expect(plan({ template, after }, { copies: ['cart', 'db'] })).toHaveProperty(
    'value.jobs.0.job.spec.after',
    after,
  );
});

test.each([
  [{ schedule: '@daily' }, { schedule: '@daily', suspend: true }],
  [{ after: [{ job: 'other' }] }, { onDemand: true }],
])('a copied CronJob with %j starts no run by itself', (trigger, copy) => {
  expect(plan({ ...trigger, jobTemplate: { spec: { template } } })).toHaveProperty(
    'value.jobs.0.job.spec',
    { ...copy, jobTemplate: { spec: { ...SMALL, template } } },
  );
});

test('plans the ConfigMaps, service account and Services of a job, but no Secret', () => {
  const planned = plan({
    template: {
      labels: { app: 'cart' },
      serviceAccountName: 'shop',
      envFrom: [{ configMapRef: { name: 'mezzo-stage' } }, { secretRef: { name: 'db' } }],
      volumes: [{ configMap: { name: 'files' } }],
      imagePullSecrets: [{ name: 'registry' }],
    },
  });
  expect(planned).toMatchObject({
    value: {
      stage: { spec: { overrides: ['cart', 'api'], expiresAt: '1970-01-04T00:00:00Z' } },
      inputs: [{ kind: 'ConfigMap', name: 'files' }],
      withheld: [{ name: 'db' }, { name: 'registry' }],
      others: [{ kind: 'ServiceAccount' }, { kind: 'Service' }],
    },
  });
  expect(planned).toHaveProperty('value.others.1.spec', {
    selector: { app: 'cart' },
    ports: [{ port: 80 }],
  });
});

const SIDECAR = pod({ containers: [{ name: 'app' }, { name: 'proxy' }] });

test('sets the image of the named container only', () => {
  expect(plan(SIDECAR, { images: { 'cart/proxy': 'p:2' } })).toHaveProperty(
    'value.jobs.0.job.spec.podTemplate.spec.containers',
    [{ name: 'app' }, { name: 'proxy', image: 'p:2' }],
  );
});

test.each<[string, Partial<StageRequest>, Partial<Situation>]>([
  ['cannot name a namespace', { name: 'Ann' }, {}],
  ['has no job card; it has cart, db', { copies: ['card'] }, {}],
  ['the containers app, proxy', { images: { cart: 'a' } }, {}],
  ['is not an image', { images: { db: '' } }, {}],
  ['is not a lifetime', { ttl: '3' }, {}],
  ['the base shared expired', {}, { nowMs: 1e12 }],
  ['name the base', {}, { base: undefined }],
  ['belongs to bob', {}, { existing: manifest('Stage', 'stage-ann', { owner: 'bob' }) }],
  [
    'add --from shared',
    {},
    { base: undefined, existing: manifest('Stage', 'stage-ann', { owner: 'ann', base: 'shared' }) },
  ],
])('refuses with "%s"', (message, request, situation) => {
  expect(plan(SIDECAR, request, situation)).toHaveProperty(
    'refusal',
    expect.stringContaining(message),
  );
});

test('an extension never shortens the life of a stage', () => {
  const stage = manifest('Stage', 'a', { expiresAt: '1970-01-03T00:00:00Z' });
  expect(extendedExpiry(stage, '3d', 0)).toHaveProperty('value', '1970-01-04T00:00:00Z');
  expect(extendedExpiry(stage, '1d', 0).ok).toBe(false);
  expect(extendedExpiry({ ...stage, spec: {} }, '3d', 0).ok).toBe(false);
});

test.each([
  ['keep their value of B until', { parameters: { A: '1', B: '2' } }],
  ['keep their role', { role: 'other' }],
])('a repetition warns: %s', (note, request) => {
  const spec = { owner: 'ann', base: 'shared', role: 'dev', parameters: { A: '1' } };
  const existing = { ...manifest('Stage', 'stage-ann', spec), status: { services: 1 } };
  expect(JSON.stringify(plan(SIDECAR, request, { existing }))).toContain(note);
});

import { expect, test } from '@jest/globals';
import { lackOf, neededBy } from './neededObjects.ts';
import { doorOf, standInsOf } from './standIns.ts';

const web = (pod: object = {}): object => ({
  apiVersion: 'extensions/v1beta1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'shop', resourceVersion: '7' },
  spec: {
    replicas: 2,
    template: {
      metadata: { labels: { app: 'web' } },
      spec: {
        serviceAccountName: 'web',
        securityContext: { runAsNonRoot: true },
        initContainers: [{ name: 'wait', image: 'web:1', args: ['--wait'] }],
        containers: [
          {
            name: 'web',
            image: 'web:1',
            args: ['--port=8080'],
            env: [
              { name: 'A', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } },
              {
                name: 'B',
                valueFrom: { configMapKeyRef: { name: 'b', key: 'b', optional: true } },
              },
            ],
            ports: [{ name: 'http', containerPort: 8080 }],
            readinessProbe: { httpGet: { path: '/live?full=1', port: 'http', scheme: 'HTTPS' } },
            livenessProbe: { exec: { command: ['/web', 'check'] } },
          },
        ],
        volumes: [
          { name: 'keys', secret: { secretName: 'db', items: [{ key: 'user', path: 'user' }] } },
          { name: 'config', configMap: { name: 'web' } },
          { name: 'logs', hostPath: { path: '/var/log' } },
        ],
        ...pod,
      },
    },
  },
  status: { replicas: 2 },
});

test('replaces a third-party program with a stand-in that serves on the same ports', () => {
  const [deployment] = standInsOf([{ kind: 'Service' }, null, web()]);
  expect(deployment).toMatchObject({
    apiVersion: 'apps/v1',
    metadata: { name: 'web' },
    spec: { replicas: 2, selector: { matchLabels: { app: 'web' } } },
  });
  expect(deployment).not.toHaveProperty('status');
  const { containers, initContainers, volumes } = deployment?.spec.template.spec ?? {};
  const [container] = containers ?? [];
  expect(container).toMatchObject({
    image: 'mezzo.local/busybox:1',
    securityContext: { runAsUser: 65_534 },
    readinessProbe: { httpGet: { path: '/live?full=1', port: 'http' } },
    livenessProbe: { exec: { command: ['true'] } },
  });
  expect(container?.readinessProbe?.httpGet).not.toHaveProperty('scheme');
  expect(container?.command?.[2]).toContain("echo web >'/stand-in/web/live/index.html'");
  expect(container?.command?.[2]).toContain('httpd -p 8080 -h /stand-in/web');
  expect(initContainers).toMatchObject([{ command: ['true'] }]);
  expect(initContainers?.[0]).not.toHaveProperty('args');
  expect(volumes?.[2]).toEqual({ name: 'logs', emptyDir: {} });
});

test('creates the objects that the Pods reference, with the referenced keys', () => {
  const data = { password: 'stand-in', user: 'stand-in' };
  expect(neededBy(standInsOf([web()]))).toEqual([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'web' } },
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, stringData: data },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'web' }, data: {} },
  ]);
});

test.each([
  ['its readiness probe asks', {}, 8080],
  [
    'nowhere, with a claim',
    { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    undefined,
  ],
  ['nowhere, without a probe', { containers: [{ name: 'web', image: 'web:1' }] }, undefined],
])(
  'doorOf returns the port that callers of a Deployment use, if there is one: %s',
  (_where, pod, port) => {
    const [deployment] = standInsOf([web(pod)]);
    expect(deployment && doorOf(deployment)).toBe(port);
  },
);

test('lackOf lists the features that the Deployments are missing', () => {
  const sidecar = { initContainers: [{ name: 'logs', image: 'logs:1', restartPolicy: 'Always' }] };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  expect(lackOf(standInsOf([web()]))).toEqual(['a third Deployment', 'a claim', 'a sidecar']);
  expect(lackOf(standInsOf([web(), web(sidecar), web({ volumes })]))).toEqual([]);
});

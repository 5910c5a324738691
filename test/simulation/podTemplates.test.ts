import { expect, test } from '@jest/globals';
import { templateOfDeployment } from '../support/deployment.ts';
import { ONE_CPU, podTemplateOf } from './jobs.ts';
import { Shop } from './shop.ts';

/** Tests jobs that use a Deployment's Pod template. */

const plain = (image: string, spec: object = {}) => podTemplateOf(image, ONE_CPU, spec);

test("a Deployment's template runs unchanged, and an update starts new instances first", async () => {
  const shop = await Shop.running({ podTemplate: templateOfDeployment('good:1') });
  const [pod] = shop.live;
  const { spec } = templateOfDeployment('good:1');
  expect(pod?.spec.initContainers).toHaveLength(2);
  expect(pod?.spec.volumes).toEqual(spec.volumes);
  expect(pod?.metadata).toMatchObject({
    labels: { app: 'web', 'pod-template-hash': shop.job.status?.templateHash },
    annotations: { 'prometheus.io/scrape': 'true' },
  });
  shop.change({ podTemplate: templateOfDeployment('good:2') });
  await shop.untilRolledOut('good:2');
  expect(shop.fewestReady).toBe(4);
});

test('a Pod with ports keeps running for five seconds after a stop request, so that Services can remove it first', async () => {
  const shop = await Shop.running({ podTemplate: templateOfDeployment('good:1') });
  const preStop = { sleep: { seconds: 5 } };
  expect(shop.live[0]?.spec).toMatchObject({
    terminationGracePeriodSeconds: 6,
    containers: [{ lifecycle: { preStop } }, { lifecycle: { preStop } }],
  });
  expect(shop.live[0]?.spec).not.toHaveProperty('subdomain');
  const other = await Shop.running({ podTemplate: plain('good:1') });
  expect(other.live[0]?.spec.terminationGracePeriodSeconds).toBe(30);
});

test('an equivalent template with explicit defaults restarts no Pod', async () => {
  const shop = await Shop.running({ podTemplate: plain('good:1') });
  const uids = shop.live.map(({ metadata }) => metadata.uid);
  shop.change({
    podTemplate: {
      metadata: { creationTimestamp: null },
      spec: {
        restartPolicy: 'Always',
        dnsPolicy: 'ClusterFirst',
        containers: [
          {
            terminationMessagePath: '/dev/termination-log',
            resources: { requests: { cpu: '1000m' } },
            image: 'good:1',
            name: 'web',
          },
        ],
      },
    },
  });
  await shop.clock.advance(600_000);
  expect(shop.live.map(({ metadata }) => metadata.uid)).toEqual(uids);
  expect(shop.job.status?.revisions).toHaveLength(1);
});

test.each([
  ['container', 'container web', {}],
  [
    'init container',
    'init container migrate',
    { initContainers: [{ name: 'migrate', image: 'good:1' }] },
  ],
])(
  'a %s in a crash loop fails the update, even though no Pod terminates',
  async (_which, name, more) => {
    const shop = await Shop.running({ podTemplate: plain('good:1') });
    shop.change({ podTemplate: plain('loops:2', more) });
    await shop.untilState('ROLLED_BACK', 60_000);
    expect(shop.images).toEqual(['good:1', 'good:1', 'good:1', 'good:1']);
    expect(shop.report).toContain(`${name} exited with 3, last output: \`no such table: users\``);
    expect(shop.job.status?.recentFailures?.[0]).toMatchObject({
      lastWords: 'no such table: users',
    });
  },
);

test('a ReadWriteOnce volume is never claimed by two Pods, because the old Pod stops first', async () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const shop = new Shop({ instances: 1, podTemplate: plain('good:1', { volumes }) });
  shop.boundClaim('data', 'ReadWriteOnce');
  await shop.untilRolledOut('good:1');
  shop.change({ podTemplate: plain('good:2', { volumes }) });
  await shop.untilReport('PersistentVolumeClaim data can be mounted');
  await shop.untilRolledOut('good:2');
  expect(shop.mostLive).toBe(1);
});

import { expect, test } from '@jest/globals';
import type { KubeErrorCode } from '../../common/ports/kubeApi.ts';
import { CONTROLLER_REVISIONS, PODS } from '../../common/schema/kubeKinds.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { podTemplateOf } from './jobs.ts';
import { Shop, type ShopChange } from './shop.ts';

/**
 * Tests that a job still replaces its lost instances during an update whose new template cannot
 * start.
 */

const pod = (image: string, container: object = {}, spec: object = {}): ShopChange => ({
  podTemplate: podTemplateOf(image, container, spec),
});

/** Makes the API server reject objects of one kind that contain the update's image. */
const refuse =
  (code: KubeErrorCode, message: string, kind = PODS) =>
  (shop: Shop): void => {
    shop.admit = (ref, object) => {
      if (ref === kind && JSON.stringify(object).includes('good:2')) throw kubeError(code, message);
    };
  };

const OLD = Array.from({ length: 4 }, () => 'good:1');

interface Mistake {
  readonly what: string;
  readonly first?: ShopChange;
  readonly setUp?: (shop: Shop) => void;
  readonly change: ShopChange;
  readonly report: RegExp;
  /**
   * The corrected spec. If absent, the test makes the cluster admit the unchanged template instead.
   */
  readonly corrected?: ShopChange;
}

const MISTAKES: readonly Mistake[] = [
  {
    what: 'a Pod that the API server finds invalid',
    first: pod('good:1'),
    setUp: refuse('invalid', 'no such volume'),
    change: pod('good:2'),
    report:
      /^PodInvalid: 4 of 4 instances run; new instances get revision 1, since revision 2 cannot start: no such volume$/,
  },
  {
    what: 'a short template that a policy forbids',
    setUp: refuse('forbidden', 'unsigned image'),
    change: { image: 'good:2' },
    report: /^PodForbidden: 4 of 4 .*unsigned image/,
  },
  {
    what: 'a missing service account',
    setUp: refuse('undecided', 'error looking up service account apps/wbe'),
    change: { image: 'good:2' },
    report: /^PodUnavailable: 4 of 4 .*apps\/wbe/,
  },
  {
    what: 'a Pod that is larger than a ResourceQuota',
    setUp: refuse(
      'quotaExceeded',
      'exceeded quota: team, requested: memory=64Gi, used: memory=256Mi, limited: memory=8Gi',
    ),
    change: { image: 'good:2' },
    report: /^PodQuotaExceeded: 4 of 4 .*memory=64Gi/,
  },
  {
    what: 'a revision that a quota refuses',
    setUp: refuse(
      'quotaExceeded',
      'POST /apis/apps/v1/namespaces/apps/controllerrevisions: 403 Forbidden controllerrevisions.apps "shop-1" is forbidden: exceeded quota: objects',
      CONTROLLER_REVISIONS,
    ),
    change: { image: 'good:2' },
    report:
      /^RevisionRefused: 4 of 4 .*records the template: exceeded quota: objects; raise the quota of the namespace/,
  },
  {
    what: 'a probe of an unknown port',
    first: pod('good:1'),
    change: pod('good:2', { readinessProbe: { tcpSocket: { port: 'htp' } } }),
    report: /^UnknownPort: 4 of 4 /,
    corrected: pod('good:2'),
  },
  {
    what: 'maps in place of lists',
    first: { ...pod('good:1'), update: { followConfig: true } },
    change: pod(
      'good:2',
      { envFrom: { secretRef: {} } },
      { tolerations: { key: 'gpu' }, resourceClaims: {} },
    ),
    report: /^PodInvalid: 4 of 4 .*spec.containers\[0\].envFrom must be a list/,
    corrected: pod('good:2', {}, { tolerations: null, resourceClaims: null }),
  },
  {
    what: 'a tier that the role does not allow',
    setUp: (shop) => shop.role('eng', { tiers: ['preemptible'] }),
    change: { image: 'good:2', tier: 'production' },
    report: /^TierNotAllowed: 4 of 4 /,
    corrected: { tier: 'preemptible' },
  },
  {
    what: 'an instance above the limit of the role',
    first: pod('good:1'),
    setUp: (shop) => shop.quota('eng', { limits: { cpus: '6' } }),
    change: pod('good:2', { resources: { requests: { cpu: '7' } } }),
    report: /^QuotaExceeded: 4 of 4 /,
    corrected: pod('good:2'),
  },
  {
    what: 'a claim that does not exist',
    first: pod('good:1'),
    change: pod(
      'good:2',
      {},
      { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'dtaa' } }] },
    ),
    report: /^UpdateHeld: 4 of 4 .*dtaa/,
    corrected: pod('good:2', {}, { volumes: null }),
  },
];

test.each(MISTAKES)(
  'a job still replaces lost instances while its update is blocked by $what',
  async ({ first, setUp, change, report, corrected }) => {
    const shop = await Shop.running(first);
    setUp?.(shop);
    await shop.clock.advance(1_000);
    shop.change(change);
    await shop.clock.advance(90_000);
    expect(shop.fewestReady).toBe(4);
    await shop.lose(2);
    await shop.until('replaced', () => shop.ready().length === 4, 20_000);
    shop.replaceOperator('two');
    await shop.lose(4);
    await shop.clock.advance(120_000);
    expect(shop.images).toEqual(OLD);
    expect(shop.report).toMatch(report);
    expect(shop.job.status?.counts).toMatchObject({ running: 4, updated: 0 });

    shop.admit = () => undefined;
    if (corrected !== undefined) shop.change(corrected);
    await shop.untilRolledOut('good:2');
    await shop.until('ready', () => shop.report === 'AllInstancesRunning: 4 of 4 instances run');
  },
);

test('a job replaces lost instances from a revision that was never marked good', async () => {
  const shop = new Shop({ update: { watchSeconds: 3_600 } });
  await shop.until('running', () => shop.ready().length === 4);
  refuse('invalid', 'no')(shop);
  shop.change({ image: 'good:2' });
  await shop.clock.advance(30_000);
  await shop.lose(4);
  await shop.until('replaced', () => shop.ready().length === 4);
  expect(shop.images).toEqual(OLD);
});

test('a job replaces lost instances from the running revision, not from an older good revision', async () => {
  const shop = new Shop({ image: 'good:0' });
  await shop.untilRolledOut('good:0');
  shop.change({ image: 'good:1', update: { watchSeconds: 3_600, batchSize: 4 } });
  await shop.until('updated', () => shop.ready().length === 4 && !shop.images.includes('good:0'));
  refuse('invalid', 'no')(shop);
  shop.change({ image: 'good:2' });
  await shop.lose(2);
  await shop.until('replaced', () => shop.ready().length === 4);
  expect(shop.images).toEqual(OLD);
});

test('a Pod rejection that a dry run cannot detect affects only one batch of instances, even if many instances are lost', async () => {
  const shop = await Shop.running();
  refuse('quotaExceeded', 'exceeded quota: memory')(shop);
  shop.change({ image: 'good:2' });
  await shop.clock.advance(90_000);
  await shop.lose(2);
  await shop.until('replaced', () => shop.ready().length === 3);
  shop.fewestReady = 3;
  await shop.clock.advance(120_000);
  expect(shop.fewestReady).toBe(3);
  expect(shop.report).toBe(
    'PodQuotaExceeded: 3 of 4 instances run, 1 waits: exceeded quota: memory',
  );
  shop.admit = () => undefined;
  await shop.untilRolledOut('good:2');
});

test("a job starts no instances of any revision if its role may not be used from the job's namespace", async () => {
  const shop = await Shop.running();
  shop.role('eng', { namespaces: ['other'] });
  await shop.clock.advance(1_000);
  shop.change({ image: 'good:2' });
  await shop.lose(2);
  await shop.clock.advance(60_000);
  expect(shop.images).toEqual(['good:1', 'good:1']);
  expect(shop.report).toMatch(/^NamespaceNotAllowed: role `eng` may not be used/);
});

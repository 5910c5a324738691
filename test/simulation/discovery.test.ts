import { expect, test } from '@jest/globals';
import { SERVICES } from '../../common/schema/kubeKinds.ts';
import type { Pod, Service } from '../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS } from '../../common/schema/mezzoKinds.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { podTemplateOf } from './jobs.ts';
import { imageOf, KEY, Shop } from './shop.ts';

const servicesOf = (shop: Shop): readonly Service[] =>
  ([...shop.api.all(SERVICES)] as Service[]).toSorted((left, right) =>
    left.metadata.name < right.metadata.name ? -1 : 1,
  );
const conditionText = (shop: Shop): string | undefined => shop.condition('Discoverable')?.message;
const ports = [
  { name: 'http', containerPort: 8080 },
  { name: 'admin', containerPort: 9090 },
];
const open = (shop: Shop, discovery: object) =>
  shop.editService('shop', { template: { ports }, discovery });

test('a job gets two Services: one named after the job, and one for addressing individual instances', async () => {
  const shop = new Shop();
  open(shop, { enabled: true });
  await shop.until('Services', () => servicesOf(shop).length === 2);
  const uid = shop.job.metadata.uid;
  expect(servicesOf(shop)).toMatchObject([
    {
      metadata: { name: 'shop', ownerReferences: [{ uid, controller: true }] },
      spec: {
        selector: { 'mezzo.dev/job-uid': uid },
        ports: [
          { name: 'http', port: 8080, targetPort: 'http' },
          { name: 'admin', port: 9090, targetPort: 'admin' },
        ],
      },
    },
    { metadata: { name: 'shop-instances' }, spec: { clusterIP: 'None' } },
  ]);
  await shop.untilRolledOut('good:1');
  const [pod] = shop.pods;
  expect(pod?.spec).toMatchObject({
    hostname: expect.stringMatching(/^shop-[0-3]$/),
    subdomain: 'shop-instances',
    terminationGracePeriodSeconds: 35,
    containers: [{ lifecycle: { preStop: { sleep: { seconds: 5 } } } }],
  });
});

test('a Service is restored when changed or deleted, and removed when no longer wanted', async () => {
  const shop = new Shop();
  open(shop, { enabled: true });
  await shop.until('Services', () => servicesOf(shop).length === 2);
  shop.api.delete(SERVICES, KEY);
  await shop.until('made again', () => servicesOf(shop).length === 2, 2_000);
  shop.edit(SERVICES, 'shop', { selector: { app: 'other' } });
  await shop.until('mended', () => servicesOf(shop)[0]?.spec.selector?.['app'] !== 'other', 2_000);
  open(shop, { enabled: true, port: 'admin' });
  await shop.until('one port', () => servicesOf(shop)[0]?.spec.ports?.[0]?.name === 'admin');
  open(shop, { enabled: false });
  await shop.until('gone', () => servicesOf(shop).length === 0);
  await shop.until('not reported any more', () => conditionText(shop) === undefined);
});

test("an unrelated Service that has the job's name is left unchanged and reported, and replaced as soon as it is deleted", async () => {
  const shop = new Shop();
  const service = { metadata: KEY, spec: { selector: { app: 'web' }, ports: [{ port: 80 }] } };
  shop.api.create(SERVICES, service);
  open(shop, { enabled: true });
  await shop.until('reported', () => conditionText(shop) !== undefined);
  expect(conditionText(shop)).toBe(
    'Service shop exists and does not belong to this job, so it is not changed; delete it, or give the job another name',
  );
  await shop.clock.advance(120_000);
  expect(servicesOf(shop)[0]?.spec.selector).toEqual({ app: 'web' });
  shop.api.delete(SERVICES, KEY);
  await shop.until('replaced', () => servicesOf(shop).length === 2, 2_000);
});

test('the instances of an AdhocJob have DNS names before they are ready, until the job ends', async () => {
  const shop = new Shop({ instances: 0 });
  const template = { image: 'hangs:1', resources: { cpus: '1', mem: '64Mi' } };
  const spec = { role: 'eng', instances: 2, maxRunSeconds: 20, template };
  shop.make(ADHOC_JOBS, 'train', { ...spec, discovery: { enabled: true } });
  await shop.until('started', () => shop.live.length === 2);
  expect(servicesOf(shop)).toMatchObject([
    {
      metadata: { name: 'train-instances', ownerReferences: [{ kind: 'AdhocJob' }] },
      spec: { clusterIP: 'None', publishNotReadyAddresses: true },
    },
  ]);
  expect(shop.live.map(({ spec: pod }) => `${pod.hostname}.${pod.subdomain}`).toSorted()).toEqual([
    'train-0.train-instances',
    'train-1.train-instances',
  ]);
  expect(shop.live[0]?.spec.containers[0]?.lifecycle).toBeUndefined();
  await shop.until('ended', () => shop.live.length === 0);
  await shop.until('removed', () => servicesOf(shop).length === 0, 2_000);
});

test('a mapped port reaches ready instances while its target is renamed, renumbered and rolled back', async () => {
  const specOf = (image: string, port: Port) => ({
    podTemplate: release(image, [port]),
    discovery: { enabled: true, ports: [{ name: 'www', port: 80, targetPort: port.name }] },
  });
  const shop = await Shop.running(specOf('good:1', HTTP));
  const web = { name: 'web', containerPort: 9000 };
  shop.change(specOf('loops:2', web));
  await shop.untilState('ROLLED_BACK');
  expect(portsText(shop)).toEqual(['www 80/TCP to http']);
  shop.change(specOf('good:3', web));
  await shop.until('switched', () => portsText(shop)[0] === 'www 80/TCP to web');
  expect(shop.ready().filter((pod) => imageOf(pod) === 'good:3').length).toBe(3);
});

test('enabling discovery adds running instances to the Service without a restart, and each is removed from it before it stops', async () => {
  const resources = { cpus: '1', mem: '64Mi' };
  const shop = await Shop.running({ template: { image: 'good:1', ports, resources } });
  const before = shop.live.map(({ metadata }) => metadata.uid);
  shop.change({ discovery: { enabled: true } });
  await shop.until('Services', () => servicesOf(shop).length === 2);
  await shop.clock.advance(30_000);
  expect(shop.live.map(({ metadata }) => metadata.uid)).toEqual(before);
  const { selector = {} } = servicesOf(shop)[0]?.spec ?? {};
  const isFound = ({ metadata }: Pod): boolean =>
    Object.entries(selector).every(([name, value]) => metadata.labels?.[name] === value);
  expect(shop.live.every(isFound)).toBe(true);

  const stopped = shop.watchServiceExits(isFound);
  await shop.rollOut('good:2');
  expect(new Set(stopped.keys())).toEqual(new Set(before));
  expect(Math.min(...stopped.values())).toBeGreaterThanOrEqual(4_000);
});

type Port = { readonly name: string; readonly containerPort: number; readonly protocol?: string };

const HTTP: Port = { name: 'http', containerPort: 8080 };
const ADMIN: Port = { name: 'admin', containerPort: 9090 };
const release = (image: string, declared: readonly Port[]) =>
  podTemplateOf(image, { ports: declared });
const portsText = (shop: Shop): readonly string[] =>
  (servicesOf(shop)[0]?.spec.ports ?? []).map(
    ({ name, port, protocol, targetPort }) => `${name} ${port}/${protocol} to ${targetPort}`,
  );
const textOf = ({ name, containerPort, protocol = 'TCP' }: Port): string =>
  `${name} ${containerPort}/${protocol} to ${name}`;

/**
 * Whether traffic sent to the Service on a container port's number reaches that container port.
 * Resolves the target port as Kubernetes does.
 */
const isReached = (shop: Shop, { name, containerPort, protocol = 'TCP' }: Port): boolean =>
  (servicesOf(shop)[0]?.spec.ports ?? []).some(
    (offered) =>
      offered.port === containerPort &&
      offered.protocol === protocol &&
      [name, containerPort].includes(offered.targetPort ?? ''),
  );

test.each<{ what: string; after: readonly Port[]; isSelected?: boolean }>([
  { what: 'renamed', after: [{ ...HTTP, name: 'web' }, ADMIN] },
  { what: 'renumbered', after: [{ ...HTTP, containerPort: 8081 }, ADMIN] },
  { what: 'removed', after: [ADMIN] },
  { what: 'given another protocol', after: [{ ...HTTP, protocol: 'UDP' }, ADMIN] },
  {
    what: 'swapped with another',
    after: [
      { ...HTTP, name: 'admin' },
      { ...ADMIN, name: 'http' },
    ],
  },
  { what: 'selected and renamed', after: [{ ...HTTP, name: 'web' }, ADMIN], isSelected: true },
  {
    what: 'selected, renamed and renumbered',
    after: [{ name: 'web', containerPort: 80 }, ADMIN],
    isSelected: true,
  },
])(
  'the Service reaches every ready instance when a port is $what',
  async ({ after, isSelected = false }) => {
    const offered = (declared: readonly Port[]): readonly Port[] =>
      declared.slice(0, isSelected ? 1 : undefined);
    const specOf = (image: string, declared: readonly Port[]) => ({
      podTemplate: release(image, declared),
      discovery: { enabled: true, ...(isSelected ? { port: declared[0]?.name ?? '' } : {}) },
    });
    const shop = await Shop.running(specOf('good:1', [HTTP, ADMIN]));
    const unreached = new Set<string>();
    /** Advances time until the condition holds, and checks the Service at every step. */
    const watchUntil = (what: string, holds: () => boolean): Promise<void> =>
      shop.until(
        what,
        () => {
          for (const { spec } of shop.ready())
            for (const port of offered(spec.containers[0]?.ports as readonly Port[]))
              if (!isReached(shop, port)) unreached.add(`${textOf(port)} before ${what}`);
          return holds();
        },
        300_000,
      );

    shop.change(specOf('loops:2', after));
    await watchUntil('the rollback', shop.state('ROLLED_BACK'));
    shop.replaceOperator('two');
    const laterMs = shop.clock.nowMs() + 90_000;
    await watchUntil('the next check', () => shop.clock.nowMs() > laterMs);
    expect(portsText(shop)).toEqual(offered([HTTP, ADMIN]).map(textOf));

    shop.change(specOf('good:3', after));
    await watchUntil('half of the update', () => shop.job.status?.update?.updatedInstances === 2);
    shop.replaceOperator('three');
    await watchUntil('the end of the update', shop.state('ROLLED_FORWARD'));
    expect(portsText(shop)).toEqual(offered(after).map(textOf));
    expect([...unreached]).toEqual([]);
  },
);

test.each([
  ['undecided', 'failed calling webhook "lb.test"', 'ServiceRefused'],
  ['forbidden', 'a Service needs the label team', 'ServiceRefused'],
  ['unknownOutcome', 'the call timed out', 'ServiceNotUpdated'],
] as const)(
  'a job still replaces instances and rolls back while its Service is %s',
  async (code, message, reason) => {
    const shop = new Shop({ discovery: { enabled: true } });
    shop.admit = (ref) => {
      if (ref === SERVICES) throw kubeError(code, message);
    };
    await shop.untilRolledOut('good:1');
    await shop.lose(2);
    await shop.until('replaced', () => shop.ready().length === 4);
    await shop.rollBackFrom('crashes:2');
    await shop.rollOut('good:3');
    expect(shop.job.status?.revisions).toHaveLength(3);
    expect(shop.job.status?.conditions).toMatchObject([
      { type: 'Discoverable', reason, message: expect.stringContaining(message) },
      { type: 'Ready', status: 'True' },
    ]);

    shop.admit = () => undefined;
    await shop.until('Services', () => conditionText(shop)?.includes('routes to') === true, 30_000);
    expect(servicesOf(shop)).toHaveLength(2);
  },
);

import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { isoTime } from '../../../common/model/timestamps.ts';
import {
  CONFIG_MAPS,
  EVENTS,
  NAMESPACES,
  ROLE_BINDINGS,
  SECRETS,
  SERVICES,
} from '../../../common/schema/kubeKinds.ts';
import {
  API_VERSION,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
  STAGES,
} from '../../../common/schema/mezzoKinds.ts';
import { waitFor } from '../../support/waitFor.ts';
import { StageCluster, serviceSpec } from './stageCluster.ts';

const ANN = { base: 'shared', owner: 'ann', role: 'dev' };
const CART = { images: { cart: 'shop:2' } };

let cluster: StageCluster;
beforeEach(async () => {
  cluster = new StageCluster();
  cluster.startOperator();
  await cluster.settle();
});
afterEach(() => cluster.killOperator());

const reason = (name = 'stage-ann') => cluster.ready(name)?.reason;
const jobAt = (path: string) => cluster.find(SERVICE_JOBS, path) as ServiceJobObject;
const inSeconds = (seconds: number) => ({
  expiresAt: isoTime(cluster.clock.nowMs() + seconds * 1000),
});

describe('creation', () => {
  test("copies only the named job, with one preemptible instance, into the owner's namespace", async () => {
    cluster.add(SERVICE_JOBS, 'shared/search', serviceSpec());
    cluster.add(ROLES, 'ann', { path: 'ann', namespaces: ['stage-ann'] });
    await cluster.create({ ...CART, role: 'ann' });
    expect(reason()).toBe('Ready');
    expect(cluster.api.list(SERVICE_JOBS, { namespace: 'stage-ann' }).items).toMatchObject([
      { spec: { role: 'ann', tier: 'preemptible', instances: 1, template: { image: 'shop:2' } } },
    ]);
    expect(cluster.find(ROLE_BINDINGS, 'stage-ann/mezzo-stage-owner')).toMatchObject({
      subjects: [{ name: 'ann' }],
    });
    expect(cluster.find(STAGES, 'stage-ann')).toMatchObject({
      status: { overridden: ['cart'], aliases: 3 },
    });
  });

  test("puts the stage's parameters over the base's, and follows changes", async () => {
    await cluster.create({ parameters: { CURRENCY: 'CHF' } });
    await cluster.edit(STAGES, 'shared', { parameters: { LEVEL: null, ZONE: 'a' } });
    expect(cluster.find(CONFIG_MAPS, 'stage-ann/mezzo-stage')).toHaveProperty('data', {
      CURRENCY: 'CHF',
      ZONE: 'a',
    });
  });

  test('copies a Secret only when it is named, and writes nothing if it cannot be read', async () => {
    await cluster.edit(SERVICE_JOBS, 'shared/cart', {
      template: { envFrom: [{ secretRef: { name: 'db' } }] },
    });
    await expect(cluster.create({ ...CART, secrets: ['db'] })).rejects.toThrow('cannot be copied');
    expect(cluster.find(STAGES, 'stage-ann')).toBeUndefined();
    cluster.add(SECRETS, 'shared/db', undefined, { data: { password: 'eA==' } });
    await cluster.create(CART);
    expect(cluster.find(SECRETS, 'stage-ann/db')).toBeUndefined();
    await cluster.create({ ...CART, secrets: ['db'] });
    expect(cluster.find(SECRETS, 'stage-ann/db')).toHaveProperty('data.password', 'eA==');
  });

  test.each([
    [1, 'OverrideMissing'],
    [2, 'Ready'],
  ])(
    'an interruption after %i writes never leads to the base, and a repetition completes it',
    async (writes, state) => {
      await expect(cluster.create({ ...CART, writes })).rejects.toThrow('is incomplete');
      expect(reason()).toBe(state);
      expect(cluster.leadsTo('stage-ann/cart')).not.toBe('shared');
      await cluster.create({ images: { cart: 'shop:3' } });
      expect(jobAt('stage-ann/cart').spec.template?.image).toBe('shop:3');
      expect(cluster.find(STAGES, 'stage-ann')).not.toHaveProperty('spec.overrides');
    },
  );

  test('survives a kill of the operator after each kind of write', async () => {
    const killAfter = new Set(['namespaces', 'services', 'rolebindings', 'configmaps']);
    cluster.api.onCommit(({ ref }) => {
      if (!killAfter.delete(ref.plural)) return;
      cluster.killOperator();
      cluster.clock.setTimer(1, () => cluster.startOperator());
    });
    cluster.add(STAGES, 'stage-ann', ANN);
    await waitFor(cluster.clock, () => reason() === 'Ready', 300_000);
    expect(killAfter.size).toEqual(0);
    expect(reason()).toEqual('Ready');
    expect(cluster.leadsTo('stage-ann/db')).toEqual('shared');
  });
});

describe('aliases', () => {
  test('follow the base; a job replaces its alias, and deleting the job restores it', async () => {
    await cluster.create();
    cluster.add(SERVICES, 'shared/cache', {});
    await cluster.remove(SERVICES, 'shared/db');
    expect(cluster.find(SERVICES, 'stage-ann/cache')).toHaveProperty(
      'spec.externalName',
      'cache.shared.svc.cluster.local',
    );
    expect(cluster.leadsTo('stage-ann/db')).toBeUndefined();
    cluster.add(SERVICE_JOBS, 'stage-ann/cart', serviceSpec());
    await cluster.settle();
    expect([reason(), cluster.leadsTo('stage-ann/cart')]).toEqual(['Ready', 'stage-ann']);
    await cluster.remove(SERVICE_JOBS, 'stage-ann/cart');
    expect(cluster.leadsTo('stage-ann/cart')).toBe('shared');
  });

  test('a broken override never falls back, also for a dependant', async () => {
    await cluster.create();
    await cluster.create({ name: 'bob', from: 'ann' });
    cluster.add(SERVICE_JOBS, 'stage-ann/cart', { ...serviceSpec(), role: 'none', discovery: {} });
    await cluster.settle();
    expect(cluster.ready('stage-ann')?.message).toContain('waiting for cart (RoleNotFound)');
    await cluster.settle(31_000);
    expect(reason()).toBe('JobStalled');
    cluster.add(SERVICE_JOBS, 'stage-ann/api', { ...serviceSpec(), after: [{ job: 'cart' }] });
    await cluster.settle();
    expect(cluster.ready('stage-ann')?.message).toMatch(/api \(.*`mezzo job why cart /);
    expect(cluster.leadsTo('stage-ann/cart')).toBeUndefined();
    expect(cluster.leadsTo('stage-bob/cart')).toBeUndefined();
  });

  test('a base that is not a stage is refused with the command that shares it', async () => {
    await expect(cluster.create({ from: 'team' })).rejects.toThrow('stage create team --existing');
  });

  test('in a chain, names and copies come from the nearest stage', async () => {
    await cluster.create(CART);
    await cluster.create({ name: 'bob', from: 'ann' });
    expect(cluster.leadsTo('stage-bob/cart')).toEqual('stage-ann');
    expect(cluster.leadsTo('stage-bob/db')).toEqual('shared');
    await cluster.create({ name: 'eve', from: 'bob', copies: ['cart'] });
    expect(jobAt('stage-eve/cart').spec.template?.image).toBe('shop:2');
  });

  test("a Service that is applied over an alias becomes the user's", async () => {
    await cluster.create();
    await cluster.edit(SERVICES, 'stage-ann/db', { selector: { app: 'db' }, ports: [{ port: 1 }] });
    expect(cluster.leadsTo('stage-ann/db')).toBe('stage-ann');
    expect(cluster.find(SERVICES, 'stage-ann/db')?.metadata.ownerReferences).toBeUndefined();
  });
});

describe('expiry', () => {
  test('is announced, can be postponed, and deletes the namespace', async () => {
    await cluster.create({ ttl: '20s' });
    await cluster.settle(14_000);
    expect([...cluster.api.all(EVENTS)]).toContainEqual(
      expect.objectContaining({ reason: 'ExpiresSoon' }),
    );
    await cluster.edit(STAGES, 'stage-ann', inSeconds(30));
    await cluster.settle(10_000);
    expect(cluster.find(STAGES, 'stage-ann')).toMatchObject({
      status: { conditions: [{ type: 'Ready' }] },
    });
    await cluster.settle(19_000);
    expect(cluster.find(NAMESPACES, 'stage-ann')).toBeUndefined();
  });

  test('deletes only what the stage made in an existing namespace', async () => {
    cluster.add(NAMESPACES, 'team');
    cluster.add(SERVICES, 'team/db', { type: 'ExternalName', externalName: 'db.example.com' });
    await cluster.create({ ...CART, name: 'team', owner: undefined, ttl: '5s' });
    await cluster.settle(5_000);
    const left = [SERVICES, SERVICE_JOBS, CONFIG_MAPS].flatMap(
      (ref) => cluster.api.list(ref, { namespace: 'team' }).items,
    );
    expect(left).toMatchObject([{ spec: { externalName: 'db.example.com' } }]);
    expect(cluster.find(NAMESPACES, 'team')).toBeDefined();
  });

  test('keeps an expired base, and reports it on the dependant until that is edited', async () => {
    await cluster.create(CART);
    await cluster.create({ name: 'bob', from: 'ann' });
    await cluster.edit(STAGES, 'stage-ann', inSeconds(1));
    expect(reason('stage-bob')).toEqual('BaseExpired');
    expect(cluster.leadsTo('stage-bob/cart')).toEqual('stage-ann');
    await cluster.edit(STAGES, 'stage-bob', { base: 'shared' });
    expect([reason('stage-bob'), cluster.leadsTo('stage-bob/cart')]).toEqual(['Ready', 'shared']);
    expect(cluster.find(STAGES, 'stage-ann')).toBeUndefined();
  });
});

describe('bad input', () => {
  test('creates no namespace until the base and the role are corrected', async () => {
    cluster.add(ROLES, 'closed', { path: 'closed', namespaces: ['shared'] });
    cluster.add(ROLES, 'ann', { path: 'ann', namespaces: ['stage-ann'] });
    cluster.add(STAGES, 'stage-ann', { ...ANN, base: 'shard', role: 'none' });
    await cluster.settle();
    for (const [fault, edit] of Object.entries({
      BaseNotFound: { base: 'shared' },
      RoleNotFound: { role: 'closed' },
      NamespaceNotAllowed: { role: 'dev' },
      NameReserved: { role: 'ann' },
    })) {
      expect([reason(), cluster.find(NAMESPACES, 'stage-ann')]).toEqual([fault, undefined]);
      await cluster.edit(STAGES, 'stage-ann', edit);
    }
    expect(reason()).toBe('Ready');
  });

  test.each([
    ['BaseNotFound', { base: 'shard' }, 'Stage'],
    ['RoleNotFound', { role: 'none' }, 'Stage'],
    ['NamespaceNotAllowed', { role: 'closed' }, 'Stage'],
    ['NameReserved', {}, 'Stage'],
    ['NamespaceTaken', { role: 'ann' }, 'Other'],
  ])('%s keeps the owner out of a namespace that names the Stage', async (fault, spec, kind) => {
    const name = 'stage-ann';
    cluster.add(ROLES, 'closed', { path: 'closed', namespaces: ['shared'] });
    cluster.add(ROLES, 'ann', { path: 'ann', namespaces: [name] });
    await cluster.settle();
    cluster.add(STAGES, name, { ...ANN, ...spec });
    const uid = cluster.find(STAGES, name)?.metadata.uid;
    const ownerReferences = [{ apiVersion: API_VERSION, kind, name, uid }];
    cluster.add(NAMESPACES, name, undefined, { metadata: { name, ownerReferences } });
    await cluster.settle();
    expect([reason(), [...cluster.api.all(ROLE_BINDINGS)]]).toEqual([fault, []]);
  });

  test('a stage stays ready when another Role later lists its namespace', async () => {
    await cluster.create();
    cluster.add(ROLES, 'ann', { path: 'ann', namespaces: ['stage-ann'] });
    await cluster.settle();
    expect(reason()).toBe('Ready');
  });

  test('copies nothing into an existing namespace until the role is corrected', async () => {
    cluster.add(NAMESPACES, 'team');
    cluster.add(ROLES, 'closed', { path: 'closed', namespaces: ['shared'] });
    const team = { ...CART, name: 'team', owner: undefined };
    for (const role of ['none', 'closed'])
      await expect(cluster.create({ ...team, role })).rejects.toThrow('--role');
    await cluster.create({ ...team, role: 'dev' });
    expect(reason('team')).toBe('Ready');
  });

  test('in an existing namespace, changes the images of copies only', async () => {
    cluster.add(NAMESPACES, 'team');
    cluster.add(SERVICE_JOBS, 'team/cart', serviceSpec());
    const team = { ...CART, name: 'team', owner: undefined };
    await expect(cluster.create(team)).rejects.toThrow('is not a copy');
    expect(jobAt('team/cart').spec.template?.image).toBe('shop:1');
    await cluster.remove(SERVICE_JOBS, 'team/cart');
    await cluster.create(team);
    await cluster.create({ ...team, images: { cart: 'shop:3' } });
    expect(jobAt('team/cart').spec.template?.image).toBe('shop:3');
  });

  test('reports a missing parameter until it is set', async () => {
    const env = [
      { name: 'A', valueFrom: { configMapKeyRef: { name: 'mezzo-stage', key: 'ZONE' } } },
    ];
    await cluster.create();
    cluster.add(SERVICE_JOBS, 'stage-ann/web', serviceSpec({ env }));
    await cluster.settle();
    expect(cluster.ready('stage-ann')?.message).toBe(
      'no value is set for ZONE (job web); add it to spec.parameters',
    );
    await cluster.edit(STAGES, 'stage-ann', { parameters: { ZONE: 'a' } });
    expect(reason()).toBe('Ready');
  });

  test('reports a cycle on each member, and keeps the aliases', async () => {
    await cluster.create();
    await cluster.edit(STAGES, 'shared', { base: 'stage-ann' });
    expect(reason()).toEqual('BaseCycle');
    expect(reason('shared')).toEqual('BaseCycle');
    expect(cluster.leadsTo('stage-ann/db')).toEqual('shared');
    await cluster.edit(STAGES, 'shared', { base: null });
    expect(reason()).toBe('Ready');
  });

  test("neither reads, changes nor deletes another user's namespace", async () => {
    cluster.add(NAMESPACES, 'stage-ann');
    cluster.add(SERVICE_JOBS, 'stage-ann/cart', serviceSpec());
    await expect(cluster.create()).rejects.toThrow('was not created for this stage');
    expect(cluster.find(STAGES, 'stage-ann')).toMatchObject({
      status: { services: 0, overridden: [] },
    });
    expect([...cluster.api.all(ROLE_BINDINGS)]).toEqual([]);
    await expect(cluster.create({ name: 'bob', from: 'ann' })).rejects.toThrow('is not set up');
    await cluster.remove(STAGES, 'stage-ann');
    expect(cluster.find(NAMESPACES, 'stage-ann')).toBeDefined();
  });

  test("leaves a user's ConfigMap of the same name alone", async () => {
    cluster.add(NAMESPACES, 'team');
    cluster.add(CONFIG_MAPS, 'team/mezzo-stage', undefined, { data: { a: 'b' } });
    await expect(cluster.create({ name: 'team', owner: undefined })).rejects.toThrow(
      'move its values',
    );
    expect(cluster.find(CONFIG_MAPS, 'team/mezzo-stage')).toHaveProperty('data', { a: 'b' });
  });
});

describe('an incomplete upgrade', () => {
  test('reports a missing permission until it is granted', async () => {
    cluster.forbidden = /^create namespaces/;
    await expect(cluster.create()).rejects.toThrow("apply the chart's ClusterRoles");
    cluster.forbidden = undefined;
    await cluster.settle(6_000);
    expect(reason()).toBe('Ready');
  });
});

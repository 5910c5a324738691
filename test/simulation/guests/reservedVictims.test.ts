import { expect, test } from '@jest/globals';
import { Deployment } from './controllers.ts';
import { isActive } from './guestFacts.ts';
import { GuestWorld } from './guestWorld.ts';

const ROLES = { eng: {}, 'eng/web': {}, 'eng/batch': {}, ops: {} };

test.each(['eng', 'eng-web'])(
  "a hold in a parent's Reservation does not meet the guarantee of its role while a victim of %s stops",
  async (namespace) => {
    const world = await GuestWorld.start({ nodes: [2, 2], roles: ROLES });
    const spec = { role: 'eng', resources: { cpus: 2, mem: '1Gi' }, agent: 'node-1' };
    world.apply({ kind: 'create', of: 'reservation', name: 'eng', spec });
    world.quota('eng/batch', { guarantees: { cpus: 2 }, force: true });
    await world.pass(3);
    const plan = { cpus: 2, podSpec: { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } } };
    const victims = await world.deploy(`${namespace}/victim`, 1, plan);
    const outsider = world.run(Deployment, 'ops/outsider', 1);
    world.kubelets.cutOff('node-1');
    world.run(Deployment, 'eng-batch/urgent', 1, { ...plan, tier: 'production' });
    await world.until(() => !victims.pods.every(isActive));
    await world.pass(10);
    expect(outsider.gated.length).toBe(1);
  },
);

import { expect, test } from '@jest/globals';
import { amountsFromMesos } from '../../../../common/schema/mesos/resource.ts';
import { QUOTAS, type QuotaObject, ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { needsOf } from '../../tasks/shortTemplate.ts';
import { templateFault } from '../../workloads/templateFault.ts';

const KUBE = 'nvidia.com/gpu';

async function judged(spec: object) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const { world } = all;
  all.node('node-1', { cpu: '4', [KUBE]: '8' });
  all.make(ROLES, 'ml', { path: 'ml' });
  all.make(QUOTAS, 'ml', { role: 'ml', ...spec });
  await new ControllersByHand(all, clock).reconcile('quota', 'ml');
  const { status } = all.api.get(QUOTAS, { name: 'ml' }) as QuotaObject;
  return {
    role: roleTableOf(world.roles.list(), world.quotas.list()).specs.at(-1),
    ready: status?.conditions?.find(({ type }) => type === 'Ready'),
  };
}

test('a Quota may name GPUs as Kubernetes does', async () => {
  const tierLimits = [{ tier: 'preemptible', limits: { [KUBE]: 0 } }];
  const { role } = await judged({ guarantees: { [KUBE]: 1 }, limits: { [KUBE]: 2 }, tierLimits });
  expect(role).toMatchObject({
    guarantees: { gpus: 1000 },
    limits: { gpus: 2000 },
    tierLimits: { preemptible: { gpus: 0 } },
  });
});

test('the lower of two GPU limits applies, and the Quota says so', async () => {
  const { role, ready } = await judged({ limits: { [KUBE]: 1, gpus: 3 } });
  expect(role?.limits).toEqual({ gpus: 1000 });
  expect(ready?.message).toMatch(/spec.limits has different amounts .* the lower applies/);
});

test('a GPU guarantee above the limit under the other name is refused', async () => {
  const { ready } = await judged({ guarantees: { gpus: 3 }, limits: { [KUBE]: 1 } });
  expect(ready).toMatchObject({ status: 'False', reason: 'GuaranteeAboveLimit' });
});

test("a short template and a framework's task may name GPUs as Kubernetes does", () => {
  expect(needsOf({ resources: { [KUBE]: 1 } }, undefined).resources).toEqual({ gpus: 1000 });
  expect(
    amountsFromMesos([{ name: KUBE, type: 'SCALAR', scalar: { value: 1 }, reservations: [] }]),
  ).toMatchObject({
    value: { resources: { gpus: 1000 } },
  });
});

test('a short template with two different amounts of GPUs is invalid', () => {
  const faultWith = (gpus: number) =>
    templateFault({ template: { image: 'a:1', resources: { cpus: 1, gpus, [KUBE]: '2' } } });
  expect(faultWith(2)).toBeUndefined();
  expect(faultWith(1)?.message).toContain('which are one resource');
});

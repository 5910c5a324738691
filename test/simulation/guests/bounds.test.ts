import { expect, test } from '@jest/globals';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import { ROLES, type RoleObject, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { Deployment } from './controllers.ts';
import { isGated } from './guestFacts.ts';
import { guestTemplate, withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

// What the owner of a Pod sees at the bounds of docs/reference/bounds.md. `largeObjects.test.ts` has the cost.

const FPGA = 'example.com/fpga';
const TOO_MANY_RESOURCES = /name 33 different resources; name at most 32/;

const withResources = (count: number) =>
  withRequests(
    Object.fromEntries(Array.from({ length: count }, (_, at) => [`example.com/r${at}`, '1'])),
  );

const avoiding = (count: number) => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: Array.from({ length: count }, (_, at) => ({
        topologyKey: 'kubernetes.io/hostname',
        labelSelector: { matchLabels: { app: `other-${at}` } },
      })),
    },
  },
});

function makeJob(world: GuestWorld, name: string, podSpec: object): void {
  const podTemplate = guestTemplate(name, { podSpec });
  world.make(SERVICE_JOBS, `web/${name}`, { role: 'web', instances: 1, podTemplate });
}

test('a managed Pod and a job with too many resources say what to do', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  const wide = world.run(Deployment, 'web/wide', 1, { podSpec: withResources(33) });
  makeJob(world, 'job', withResources(33));
  await world.untilEvent(() => wide.pods[0], TOO_MANY_RESOURCES);
  await world.pass(15);
  expect(world.live.map(isGated)).toEqual([true]);
  expect(world.conditionOf(SERVICE_JOBS, 'web/job')?.message).toMatch(TOO_MANY_RESOURCES);
});

test('a managed Pod and a job start with 32 terms, and say what to do with 33', async () => {
  const remedy = /podAntiAffinity has more than 32 terms; remove or merge some/;
  const world = await GuestWorld.start({ nodes: [4] });
  await world.deploy('web/within', 1, { podSpec: avoiding(32) });
  const beyond = world.run(Deployment, 'web/beyond', 1, { podSpec: avoiding(33) });
  makeJob(world, 'job', avoiding(33));
  await world.untilEvent(() => beyond.pods[0], remedy);
  await world.pass(5);
  expect(world.why('web/job')).toMatch(remedy);
  expect(beyond.pods.map(isGated)).toEqual([true]);
});

test.each<[string, (world: GuestWorld) => void]>([
  ['a Quota names it', (world) => world.quota('web', { limits: { [FPGA]: '4' } })],
  [
    'a node lists it',
    (world) => world.setStatus(NODES, { name: 'node-1' }, { allocatable: { [FPGA]: '4' } }),
  ],
])('a role pays for an extended resource from when %s', async (_when, introduce) => {
  const world = await GuestWorld.start({ nodes: [4] });
  const allocated = () => (world.get(ROLES, 'web') as RoleObject).status?.allocated ?? {};
  world.namespace('counted', 'web', 'counted');
  const spec = { nodeName: 'node-1', ...withRequests({ cpu: '1', [FPGA]: '2' }) };
  const pod = { metadata: { namespace: 'counted', name: 'pod' }, spec };
  world.api.create(PODS, pod);
  await world.untilAllocated('web', 1);
  expect(allocated()[FPGA]).toBeUndefined();

  introduce(world);
  await world.until(() => allocated()[FPGA] === '2', 30);
});

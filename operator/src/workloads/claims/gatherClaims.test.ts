import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { DEVICE_CLASSES } from '../../../../common/schema/kubeKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import type { RevisionSpec } from '../revisionSpec.ts';
import { gatherClaims } from './gatherClaims.ts';

/**
 * A script that calls `gatherClaims` for a template with persistent and ephemeral volumes. In the
 * script, reading storage classes fails.
 */
const SCRIPT = `
import { gatherClaims } from ${JSON.stringify(new URL('gatherClaims.ts', import.meta.url).href)};
const later = () => new Promise((resolve) => setTimeout(resolve, 50));
const get = ({ plural }) => (plural === 'storageclasses' ? Promise.reject(new Error('down')) : later());
const volumes = [
  { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
  { name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: { storageClassName: 'local' } } } },
];
const template = { podTemplate: { spec: { containers: [], volumes } } };
const options = { kube: { get }, world: { pods: { byIndex: () => [] } } };
await gatherClaims(options, 'apps', template).catch(({ message }) => console.log(message));
`;

test('an unreadable storage class fails the reconcile of one job without crashing the process', () => {
  const program = ['--input-type=module', '--eval', SCRIPT];
  const { status, stdout } = spawnSync(process.execPath, program, { encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: 'down\n' });
});

test('reports an ephemeral volume whose claim template is empty', async () => {
  const volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate: {} } }];
  const template = { podTemplate: { spec: { containers: [], volumes } } } as RevisionSpec;
  const verdict = await gatherClaims(new OperatorWorld(new FakeClock()), 'apps', template);
  expect(verdict?.fault).toMatch(/volumes\[scratch\].ephemeral needs a storage class/);
});

test('an extended resource backed by a DeviceClass is reported as needing a ResourceClaim, not as missing from the agents', async () => {
  const world = new OperatorWorld(new FakeClock());
  const { api } = world;
  const judge = async (name: string) => {
    const containers = [{ name: 'main', image: 'app:1', resources: { limits: { [name]: '1' } } }];
    const template = { podTemplate: { spec: { containers } } } as RevisionSpec;
    return (await gatherClaims(world, 'apps', template))?.fault;
  };
  const spec = { extendedResourceName: 'example.com/gpu' };
  api.create(DEVICE_CLASSES, { metadata: { name: 'gpu' }, spec } as KubeObject);
  expect(await judge('example.com/gpu')).toBe(
    'example.com/gpu is provided by DeviceClass gpu, whose devices a job must request with a claim: remove this resource and name a ResourceClaimTemplate of this class in spec.podTemplate.spec.resourceClaims',
  );
  expect(await judge('deviceclass.resource.kubernetes.io/gpu')).toMatch(/by DeviceClass gpu/);
  expect(await judge('example.com/fpga')).toBeUndefined();
  world.node('node-1', { 'example.com/gpu': '1' });
  expect(await judge('example.com/gpu')).toBeUndefined();
});

import { RESOURCE_CLAIM_TEMPLATES, RESOURCE_SLICES } from '../../common/schema/kubeKinds.ts';
import { ExampleWorld } from './exampleWorld.ts';

export const driver = 'gpu.example.com';
export const selectors = [{ cel: { expression: `device.driver == '${driver}'` } }];

/** Publishes a node's devices in their own pool. */
export function publishDevices(world: ExampleWorld, nodeName: string, ...names: string[]): void {
  const [pool, devices] = [{ name: nodeName, generation: 1 }, names.map((name) => ({ name }))];
  world.make(RESOURCE_SLICES, nodeName, { driver, pool, nodeName, devices });
}

/** Creates a ResourceClaimTemplate for one device, by default of the class `gpu`. */
export function makeClaimTemplate(world: ExampleWorld, name: string, more: object = {}): void {
  const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu', ...more } }];
  world.make(RESOURCE_CLAIM_TEMPLATES, name, { spec: { devices: { requests } } });
}

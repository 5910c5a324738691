import { POOLS } from '../../../common/schema/mezzoKinds.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { ExampleWorld } from '../exampleWorld.ts';
import { QueueWorld } from '../queueWorld.ts';

/** Creates one Pool for each key, in this order, and puts the listed nodes into it. */
export function makePools(world: ExampleWorld, nodes: Record<string, readonly string[]>): void {
  for (const [at, [kind, names]] of Object.entries(nodes).entries()) {
    world.make(POOLS, kind, { selector: { kind }, order: at + 1 });
    for (const name of names) world.labelNode(name, { kind });
  }
}

export const limitIn = (name: string, cpus: string) => ({ name, limits: { cpus } });
export const guaranteeIn = (name: string, cpus: string) => ({ name, guarantees: { cpus } });

/** Returns a function that gives the most CPUs that Pods have had on a node since this call. */
export function peakOn(world: ExampleWorld, node: string): () => number {
  let peakMillis = 0;
  world.api.onCommit(() => {
    const pods = world.live.filter(({ spec }) => spec.nodeName === node);
    peakMillis = Math.max(
      peakMillis,
      pods.reduce((sum, pod) => sum + (podRequests(pod)['cpus'] ?? 0), 0),
    );
  });
  return () => peakMillis / 1000;
}

type Specs = Record<string, object>;

/** The pools `fast` and `slow` have one node each. `quotas` has the specs by role. */
export async function startTwoPools(cpu: string, roles: Specs, quotas: Specs): Promise<QueueWorld> {
  const world = new QueueWorld(roles).nodes('fast', 1, { cpu }).nodes('slow', 1, { cpu });
  makePools(world, { fast: ['fast-1'], slow: ['slow-1'] });
  for (const [role, spec] of Object.entries(quotas)) world.quota(role, spec);
  await world.start();
  await world.clock.advance(3_000);
  return world;
}

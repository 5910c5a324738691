import type { TaskGroup } from '../../../common/model/job.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { amountOf, isDevice, type Resources } from '../../../common/model/resources.ts';

/** Maps a node's name to the names of its scarce devices. Nodes without any have no entry. */
export type ScarceDevices = ReadonlyMap<string, readonly string[]>;

export const isGpu = (device: string): boolean => device.includes('gpu');

/**
 * Finds the scarce devices. A task should avoid nodes with a scarce device unless it needs that
 * device. Each resource name is tested on its own. A GPU resource is scarce unless every node has
 * that same resource. Any other extended resource is scarce if at most half of the nodes have it.
 * This threshold excludes common resources, such as a cloud's network interfaces. Otherwise all
 * work would crowd onto the few nodes without them.
 */
export function decideScarceDevices(
  nodes: readonly { readonly name: string; readonly capacity: Resources }[],
): ScarceDevices {
  const owners = new Map<string, string[]>();
  for (const { name, capacity } of nodes)
    for (const resource in capacity)
      if (isDevice(resource)) entryOf(owners, resource, () => []).push(name);
  const scarce = new Map<string, readonly string[]>();
  for (const [resource, names] of owners) {
    const maxNodes = isGpu(resource) ? nodes.length - 1 : nodes.length / 2;
    if (names.length > maxNodes) continue;
    for (const name of names) scarce.set(name, [...(scarce.get(name) ?? []), resource]);
  }
  return scarce;
}

/** Counts how many kinds of the agent's scarce devices a task of the group would leave unused. */
export const unusedDevices = (
  scarce: ScarceDevices | undefined,
  agent: string,
  { resources }: TaskGroup,
): number => scarce?.get(agent)?.filter((name) => amountOf(resources, name) === 0).length ?? 0;

import type { TaskGroup } from '../../../common/model/job.ts';
import { amountOf, isDevice, type Resources } from '../../../common/model/resources.ts';

/** Maps a node's name to the names of its scarce devices. Nodes without any have no entry. */
export type ScarceDevices = ReadonlyMap<string, readonly string[]>;

/**
 * Finds the scarce devices. Tasks that do not need a scarce device should avoid the nodes that have
 * it. A GPU is scarce unless every node has one. Any other extended resource is scarce if at most
 * half of the nodes have it. If a common resource, such as a cloud's network interfaces, counted as
 * scarce, all work would crowd onto the few nodes without it.
 */
export function decideScarceDevices(
  nodes: readonly { readonly name: string; readonly capacity: Resources }[],
): ScarceDevices {
  const owners = new Map<string, string[]>();
  for (const { name, capacity } of nodes)
    for (const resource in capacity) {
      if (!isDevice(resource)) continue;
      if (!owners.has(resource)) owners.set(resource, []);
      owners.get(resource)?.push(name);
    }
  const scarce = new Map<string, readonly string[]>();
  for (const [resource, names] of owners) {
    const maxNodes = resource.includes('gpu') ? nodes.length - 1 : nodes.length / 2;
    if (names.length > maxNodes) continue;
    for (const name of names) scarce.set(name, [...(scarce.get(name) ?? []), resource]);
  }
  return scarce;
}

/** Counts the kinds of scarce devices on the agent that a task of the group does not use. */
export const unusedDevices = (
  scarce: ScarceDevices | undefined,
  agent: string,
  { resources }: TaskGroup,
): number => scarce?.get(agent)?.filter((name) => amountOf(resources, name) === 0).length ?? 0;

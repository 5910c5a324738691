import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';

type Hardware = NonNullable<NonNullable<AgentObject['status']>['hardware']>;

export interface NumaNode {
  readonly id: number;
  readonly cpus: string;
  readonly memoryBytes: number;
  /** Attached devices, such as `4 × NVIDIA H100`. */
  readonly devices: readonly string[];
}

const counted = (names: readonly string[]): readonly string[] =>
  [...Map.groupBy(names, (name) => name)].map(([name, { length }]) =>
    length === 1 ? name : `${length} × ${name}`,
  );

const speed = (mbps: number | undefined): string =>
  mbps === undefined ? '' : mbps >= 1_000 ? ` ${mbps / 1_000} Gbit/s` : ` ${mbps} Mbit/s`;

/**
 * Lists the devices of each NUMA node. Devices without a NUMA node are listed under the first node.
 */
export function numaNodes(hardware: Hardware): readonly NumaNode[] {
  const { numaNodes: nodes = [], pciDevices = [], nics = [] } = hardware;
  const first = nodes[0]?.id ?? 0;
  const devices = [
    ...pciDevices
      .filter(({ kind }) => kind !== 'display')
      .map(({ numaNode, vendor, kind, deviceId }) => ({
        at: numaNode ?? first,
        name: `${vendor ?? 'unknown'} ${kind === 'gpu' ? 'GPU' : kind} ${deviceId}`,
      })),
    ...nics.map(({ numaNode, name, speedMbps }) => ({
      at: numaNode ?? first,
      name: `${name}${speed(speedMbps)}`,
    })),
  ];
  return nodes.map(({ id, cpus, totalBytes }) => ({
    id,
    cpus,
    memoryBytes: totalBytes,
    devices: counted(devices.filter(({ at }) => at === id).map(({ name }) => name)),
  }));
}

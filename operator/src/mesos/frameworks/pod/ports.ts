import { ok, refuse } from '../../../../../common/model/result.ts';
import type { Container } from '../../../../../common/schema/kubeObjects.ts';
import type { PortMapping } from '../../../../../common/schema/mesos/container.ts';
import type { MesosResource } from '../../../../../common/schema/mesos/resource.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import type { PortRange } from './podConfig.ts';
import type { PodContext, Translated } from './podContext.ts';

/** Name of the resource for ports. */
export const PORTS = 'ports';
/** Maximum number of ports per task. Each port becomes a firewall rule on the node. */
const MAX_PORTS = 256;
const MAX_PORT_NUMBER = 65_535;
const PROTOCOLS: ReadonlySet<string> = new Set(['TCP', 'UDP', 'SCTP']);

type ContainerPort = NonNullable<Container['ports']>[number];

/**
 * Returns the container ports of a task. Each host port is one of the task's `ports` resources and
 * is reachable at the offer's hostname. The container port comes from the port mapping, or equals
 * the host port if there is no mapping.
 * Source: Mesos `src/docker/docker.cpp`: each mapped host port must be among the task's resources.
 */
export function portsOf(info: TaskInfo, context: PodContext): Translated<readonly ContainerPort[]> {
  const taken = portsFromOffers(info, context);
  if (!taken.ok) return taken;
  const mappings = mappingsOf(info, new Set(taken.value));
  if (!mappings.ok) return mappings;
  if (mappings.value.length > 0) return mappings;
  return ok(taken.value.map((port) => ({ containerPort: port, hostPort: port, protocol: 'TCP' })));
}

/** The ports of a task; an error if one is not in the accepted offers. */
export function portsFromOffers(
  { resources }: Pick<TaskInfo, 'resources'>,
  { offeredPorts = [] }: Pick<PodContext, 'offeredPorts'>,
): Translated<readonly number[]> {
  const taken = takenPorts(resources);
  if (!taken.ok) return taken;
  const missing = taken.value.find((port) => !isOffered(port, offeredPorts));
  return missing === undefined
    ? taken
    : refuse(`resources: port ${missing} is not among the ports of the accepted offers`);
}

/** All ports in the `ports` resources, in order. */
export function takenPorts(resources: readonly MesosResource[]): Translated<readonly number[]> {
  const ports = new Set<number>();
  for (const resource of resources.filter(({ name }) => name === PORTS)) {
    if (resource.type !== 'RANGES' || resource.ranges === undefined)
      return refuse("resources: 'ports' must be of type RANGES with ranges");
    for (const { begin, end } of resource.ranges.range) {
      if (begin < 1 || end > MAX_PORT_NUMBER || begin > end)
        return refuse(`resources: 'ports' has the range ${begin}-${end}; expected 1 to 65535`);
      if (end - begin >= MAX_PORTS || ports.size >= MAX_PORTS)
        return refuse(`resources: 'ports' contains more than ${MAX_PORTS} ports; use fewer`);
      for (let port = begin; port <= end; port += 1) {
        if (ports.has(port)) return refuse(`resources: 'ports' contains port ${port} twice`);
        ports.add(port);
      }
    }
  }
  return ok([...ports].toSorted((left, right) => left - right));
}

const isOffered = (port: number, offered: readonly PortRange[]): boolean =>
  offered.some(({ begin, end }) => begin <= port && port <= end);

function mappingsOf(
  info: TaskInfo,
  taken: ReadonlySet<number>,
): Translated<readonly ContainerPort[]> {
  const docker = info.container?.docker;
  const fields: readonly (readonly [string, readonly PortMapping[]])[] = [
    ['container.docker.port_mappings', docker?.port_mappings ?? []],
    ...(info.container?.network_infos ?? []).map(
      (network, index) =>
        [`container.network_infos[${index}].port_mappings`, network.port_mappings] as const,
    ),
  ];
  const ports: ContainerPort[] = [];
  for (const [field, mappings] of fields) {
    if (mappings.length > 0 && (docker?.network === 'HOST' || docker?.network === 'NONE'))
      return refuse(`${field}: port mappings require the network BRIDGE or USER`);
    for (const [index, mapping] of mappings.entries()) {
      const port = mappedPort(mapping, `${field}[${index}]`, taken);
      if (!port.ok) return port;
      ports.push(port.value);
    }
  }
  return ok(ports);
}

function mappedPort(
  { host_port, container_port, protocol }: PortMapping,
  field: string,
  taken: ReadonlySet<number>,
): Translated<ContainerPort> {
  if (!taken.has(host_port))
    return refuse(`${field}.host_port: ${host_port} is not among the task's 'ports' resources`);
  if (container_port < 1 || container_port > MAX_PORT_NUMBER)
    return refuse(`${field}.container_port: ${container_port} is not a valid port`);
  const upper = (protocol || 'tcp').toUpperCase();
  if (!PROTOCOLS.has(upper))
    return refuse(`${field}.protocol: must be tcp, udp or sctp, not '${protocol}'`);
  return ok({ containerPort: container_port, hostPort: host_port, protocol: upper });
}

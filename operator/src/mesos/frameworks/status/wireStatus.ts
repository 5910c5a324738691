import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { WireTaskStatus } from '../../../../../common/schema/mesos/event.ts';
import { uuidToBase64 } from '../../../../../common/schema/mesos/uuid.ts';
import { statusOf } from '../../../tasks/containerFacts.ts';
import { stateFor } from './endings.ts';
import type { PendingTaskUpdate, TaskRecord } from './taskRecord.ts';

/** The wire form of an update. */
export function wireStatus(
  record: TaskRecord,
  { update, uuid }: PendingTaskUpdate,
  partitionAware: boolean,
  nowMs: number,
): WireTaskStatus {
  const container = containerStatus(record.pod, record.container);
  return {
    task_id: { value: record.task },
    state: stateFor(update.state, partitionAware),
    source: update.source,
    ...(update.reason === undefined ? {} : { reason: update.reason }),
    ...(update.message === '' ? {} : { message: update.message }),
    agent_id: { value: record.agent },
    executor_id: { value: record.task },
    timestamp: (update.atMs ?? nowMs) / 1000,
    uuid: uuidToBase64(uuid),
    ...(update.healthy === undefined ? {} : { healthy: update.healthy }),
    ...(update.checkStatus === undefined ? {} : { check_status: update.checkStatus }),
    ...(update.limitation === undefined ? {} : { limitation: update.limitation }),
    ...(container === undefined ? {} : { container_status: container }),
  };
}

export function containerStatus(pod: Pod, container: string): WireTaskStatus['container_status'] {
  const ip = pod.status?.podIP;
  const id = containerIdOf(pod, container);
  if (ip === undefined && id === undefined) return undefined;
  const protocol = ip?.includes(':') === true ? 'IPv6' : 'IPv4';
  return {
    ...(id === undefined ? {} : { container_id: { value: id } }),
    network_infos: ip === undefined ? [] : [{ ip_addresses: [{ protocol, ip_address: ip }] }],
  };
}

/**
 * Returns the id that the node's container runtime gave the container, or undefined before the
 * container exists.
 */
export function containerIdOf(pod: Pod, container: string): string | undefined {
  const id = statusOf(pod, container)?.containerID?.replace(/^[a-z-]+:\/\//, '');
  return id === '' ? undefined : id;
}

import {
  hasQueues,
  needsResuming,
  QUEUED_KINDS,
  type QueuedKind,
  type QueuedObject,
  queueOf,
} from '../../../../common/schema/queuedKinds.ts';
import type { Facts } from '../facts.ts';
import { readIgnoredSettings } from './gatherKueueSettings.ts';
import type { List } from './lister.ts';

/** Reads the facts about the namespaces whose queues Mezzo has taken over. Without one, it reads nothing. */
export function readQueues(
  list: List,
  namespaces: Promise<Facts['namespaces']>,
  askJobs: () => Promise<{ readonly jobs: Facts['outsideQueues'] }>,
) {
  async function within<T extends { readonly namespace: string }>(
    read: () => Promise<readonly T[]>,
  ) {
    const names = new Set((await namespaces).filter(hasQueues).map(({ name }) => name));
    return names.size === 0 ? [] : (await read()).filter(({ namespace }) => names.has(namespace));
  }
  async function suspendedOf(ref: QueuedKind) {
    const homes = new Map((await namespaces).map((home) => [home.name, home]));
    return await list(ref, undefined, (object: QueuedObject) => {
      const { namespace = '', name } = object.metadata;
      const isQueued = queueOf(object.metadata, homes.get(namespace)) !== undefined;
      return isQueued && needsResuming(object) ? { ref, namespace, name } : undefined;
    });
  }
  return {
    suspended: within(async () => (await Promise.all(QUEUED_KINDS.map(suspendedOf))).flat()),
    ignoredSettings: namespaces.then((all) => readIgnoredSettings(list, all)),
    outsideQueues: within(async () =>
      (await askJobs()).jobs.filter(({ role, tasks }) => role === '*' && tasks > 0),
    ),
  };
}

import { isPerAgent } from '../../../common/model/desiredInstances.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { filterOnce } from '../runtime/filterOnce.ts';
import type { World } from '../runtime/world.ts';

const selectPerAgent = filterOnce<ServiceJobObject>(isPerAgent);

/** Returns the ServiceJobs that run one task on every matching agent, as a DaemonSet does. */
export const perAgentJobs = ({ serviceJobs }: World): readonly ServiceJobObject[] =>
  selectPerAgent(serviceJobs.list());

/**
 * Returns a cache key that changes when one of these jobs comes or goes, or when its spec or its
 * `status.update.state` changes. Other progress of an update does not change the key.
 */
export const perAgentVersion = (world: World): string =>
  perAgentJobs(world)
    .map(
      ({ metadata, status }) => `${metadata.uid}/${metadata.generation}/${status?.update?.state}`,
    )
    .toSorted()
    .join();

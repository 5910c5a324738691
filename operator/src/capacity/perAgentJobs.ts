import { isPerAgent } from '../../../common/model/desiredInstances.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { filterOnce } from '../runtime/filterOnce.ts';
import type { World } from '../runtime/world.ts';

const selectPerAgent = filterOnce<ServiceJobObject>(isPerAgent);

/** Returns the jobs that take a part of every matching agent. */
export const perAgentJobs = ({ serviceJobs }: World): readonly ServiceJobObject[] =>
  selectPerAgent(serviceJobs.list());

/** Returns a text that changes when these jobs may take another part: with an edit, or its rollout. */
export const perAgentVersion = (world: World): string =>
  perAgentJobs(world)
    .map(
      ({ metadata, status }) => `${metadata.uid}/${metadata.generation}/${status?.update?.state}`,
    )
    .toSorted()
    .join();

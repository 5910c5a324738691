import type { Resources } from '../../../common/model/resources.ts';
import { useOverview } from './overview.ts';

/** Total capacity of all agents that the user may see. */
export function useClusterTotal(): Resources {
  const capacity = useOverview().data?.capacity ?? [];
  return Object.fromEntries(capacity.map(({ resource, total }) => [resource, total]));
}

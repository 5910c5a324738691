import type { Resources } from '../../../common/model/resources.ts';
import { useOverview } from './overview.ts';

/** The capacity of which roles have their shares, on the nodes that the user may see. */
export function useClusterTotal(): Resources {
  const capacity = useOverview().data?.capacity ?? [];
  return Object.fromEntries(capacity.map(({ resource, forRoles }) => [resource, forRoles]));
}

import type { Resources } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';

/**
 * Returns the resources that a reservation holds on each agent. If a change to the spec does not
 * fit on the agents, these amounts differ from the spec.
 */
export const keptOnEach = ({
  spec,
  status,
}: Pick<ReservationObject, 'spec' | 'status'>): Resources =>
  parseResources(status?.resources ?? spec.resources);

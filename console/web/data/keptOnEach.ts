import type { Resources } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';

/**
 * Resources that a reservation holds on each agent. They differ from the spec while a change does
 * not fit.
 */
export const keptOnEach = ({
  spec,
  status,
}: Pick<ReservationObject, 'spec' | 'status'>): Resources =>
  parseResources(status?.resources ?? spec.resources);

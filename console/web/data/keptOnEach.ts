import type { Resources } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';

/** What a reservation keeps on each agent. It differs from the spec while a change does not fit. */
export const keptOnEach = ({
  spec,
  status,
}: Pick<ReservationObject, 'spec' | 'status'>): Resources =>
  parseResources(status?.resources ?? spec.resources);

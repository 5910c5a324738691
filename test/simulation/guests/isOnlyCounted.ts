import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import {
  guestRoleOf,
  isExempt,
  isGated,
  isInAdmittedNamespace,
  wasAdmitted,
} from './guestFacts.ts';

/** Whether a role pays for a Pod that started without Mezzo. Its namespace may have been admitted since. */
export const mayHaveBeenCounted = (api: FakeApiServer, pod: Pod): boolean =>
  guestRoleOf(api, pod) !== undefined && !isGated(pod) && !wasAdmitted(pod);

/** Whether a role pays for the Pod, although Mezzo neither gates nor evicts it. */
export const isOnlyCounted = (api: FakeApiServer, pod: Pod): boolean =>
  mayHaveBeenCounted(api, pod) && (!isInAdmittedNamespace(api, pod) || isExempt(pod));

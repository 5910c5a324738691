import { parseJobKey } from '../../../common/model/keys.ts';
import { isOwnerKey } from '../../../common/model/ownerKey.ts';

/** Marks a name in a list of jobs as that of a Deployment, or of another owner of guests. */
export const OwnerKind = ({ job }: { readonly job: string }) =>
  isOwnerKey(job) ? <span class="muted at-600"> {parseJobKey(job).kind}</span> : null;

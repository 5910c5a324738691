import type { AdmissionPreview } from '../../../common/schema/http/whatIf.ts';
import { previewAdmission } from '../guests/previewAdmission.ts';
import { type ImaginedOwner, whatIfOwner } from '../guests/whatIf/whatIfOwner.ts';
import type { ImaginedJob, WhatIf } from '../jobs/whatIf/types.ts';
import { type WhatIfOptions, whatIf } from '../jobs/whatIf/whatIf.ts';

/** Predicts the effect of a job, of another controller's workload, or of admitting namespaces. */
export interface Predictions {
  whatIf(imagined: ImaginedJob): Promise<WhatIf>;
  whatIfOwner(imagined: ImaginedOwner): Promise<WhatIf>;
  whatIfAdmit(...namespaces: string[]): Promise<AdmissionPreview>;
}

export const wireWhatIf = (
  sources: WhatIfOptions & Parameters<typeof previewAdmission>[0],
): Predictions => ({
  whatIf: (imagined) => whatIf(sources, imagined),
  whatIfOwner: (imagined) => whatIfOwner(sources, imagined),
  whatIfAdmit: (...names) => previewAdmission(sources, names),
});

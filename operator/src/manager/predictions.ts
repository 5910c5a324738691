import type { AdmissionPreview } from '../../../common/schema/http/whatIf.ts';
import { previewAdmission } from '../guests/previewAdmission.ts';
import type {
  ImaginedJob,
  ImaginedManifest,
  ImaginedOwner,
  ManifestAnswer,
  WhatIf,
  WhatIfOptions,
} from '../whatIf/types.ts';
import { whatIf } from '../whatIf/whatIf.ts';

/** Predicts the effect of one workload, of a whole manifest, or of admitting namespaces. */
export interface Predictions {
  whatIf(imagined: ImaginedJob | ImaginedOwner): Promise<WhatIf>;
  whatIfManifest(imagined: ImaginedManifest): Promise<ManifestAnswer>;
  whatIfAdmit(...namespaces: string[]): Promise<AdmissionPreview>;
}

export const wireWhatIf = (
  sources: WhatIfOptions & Parameters<typeof previewAdmission>[0],
): Predictions => ({
  async whatIf(imagined) {
    const { answers } = await whatIf(sources, { workloads: [imagined], objects: [] });
    return answers[0] as WhatIf;
  },
  whatIfManifest: (imagined) => whatIf(sources, imagined),
  whatIfAdmit: (...names) => previewAdmission(sources, names),
});

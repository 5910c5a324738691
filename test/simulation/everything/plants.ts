import { ADHOC_JOBS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import { methodsOf, type Plant } from '../plants.ts';
import { misreading } from '../sharing/plants.ts';

const JOBS = [SERVICE_JOBS, ADHOC_JOBS];

/** Bugs that only the judges of this scenario detect. */
export const EVERYTHING_PLANTS = {
  ignoresParents: {
    bug: 'a job does not wait for its parents',
    caughtBy: ['parents'],
    wrap: misreading(JOBS, () => ({ after: undefined })),
  },
  losesParents: {
    bug: 'a job never learns that its parents have finished',
    caughtBy: ['due'],
    wrap: misreading(JOBS, ({ after }) => ({ after: after && [{ job: 'unknown' }] })),
  },
  pausesUpdates: {
    bug: 'an update never replaces an instance',
    caughtBy: ['due'],
    wrap: misreading([SERVICE_JOBS], ({ update }) => ({
      update: { ...(update as object), paused: true },
    })),
  },
  neverEvicts: {
    bug: 'every eviction is refused',
    caughtBy: ['due'],
    wrap: (kube) => ({
      ...methodsOf(kube),
      evict: () => Promise.reject(kubeError('disruptionForbidden', 'no eviction is allowed')),
    }),
  },
} as const satisfies Record<string, Plant>;

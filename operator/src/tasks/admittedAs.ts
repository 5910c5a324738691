import { z } from 'zod';
import { ADMISSION_GATE, ADMITTED_AS } from '../../../common/model/guest.ts';
import { TIERS } from '../../../common/model/job.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { parseJson } from '../../../common/schema/parseJson.ts';

const AdmittedAs = z.object({
  /** The uid of the Pod, so that a copy of the Pod does not inherit the terms. */
  uid: z.string(),
  role: z.string().min(1).max(253),
  tier: z.enum(TIERS),
  priority: z.int().min(0),
  set: z.string().regex(/^[a-z0-9-]{1,63}$/),
  instance: z.int().min(0),
  at: z.iso.datetime(),
  /** Set if Mezzo chose no node, and left that to kube-scheduler. */
  unplaced: z.literal(true).optional(),
  /** Set for members of gangs. Those of older releases lack it, so an upgrade evicts none as stuck. */
  timesOut: z.literal(true).optional(),
  /** Set if the rules for steps apply; see `startsAsStep`. */
  isStep: z.literal(true).optional(),
  /** The size of the gang, if the Pod's Job asked for one. */
  gangSize: z.int().min(1).optional(),
  /** Kueue's limit on the run time of the owner; 0 if it had none. Unset if the owner was not read. */
  maxRunSeconds: z.int().min(0).optional(),
  /** The requirements that the admission adds to each term of the Pod's node affinity. */
  pin: z
    .array(
      z.object({
        key: z.string(),
        operator: z.enum(['In', 'NotIn', 'DoesNotExist']),
        values: z.array(z.string()).optional(),
      }),
    )
    .min(1)
    .optional(),
});

/** The terms on which a guest was admitted: the value of `ADMITTED_AS`. */
export type AdmittedAs = z.infer<typeof AdmittedAs>;

export const hasAdmissionGate = ({ spec }: Pod): boolean =>
  spec.schedulingGates?.some(({ name }) => name === ADMISSION_GATE) === true;

/** Returns the terms of a Pod's admission; undefined if Mezzo has not admitted this Pod. */
export function admittedAsOf(pod: Pod): AdmittedAs | undefined {
  const text = pod.metadata.annotations?.[ADMITTED_AS];
  if (text === undefined || hasAdmissionGate(pod)) return undefined;
  const terms = parseJson(AdmittedAs, text);
  return terms?.uid === pod.metadata.uid ? terms : undefined;
}

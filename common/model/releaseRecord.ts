import { ANNOTATION } from './labels.ts';

export const ADMISSION_GATE = 'mezzo.dev/admission';
export const NAMESPACE_ADMIT = 'mezzo.dev/admit';
export const ADMITTED_LABEL = 'mezzo.dev/admitted';
const ADMITTED_AS = 'mezzo.dev/admitted-as';

/**
 * The metadata that Mezzo writes when it releases a guest. The chart's policies list the same keys
 * (`mezzo.guests.record`), and refuse a release that writes any other.
 */
export const RELEASE_RECORD = {
  labels: [ADMITTED_LABEL],
  annotations: [ADMITTED_AS, ANNOTATION.agent, ANNOTATION.reserved, ANNOTATION.resources],
} as const;

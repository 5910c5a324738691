import { ADMITTED_AS, ADMITTED_LABEL } from './guest.ts';
import { ANNOTATION } from './labels.ts';

/**
 * The metadata that Mezzo writes when it admits a guest. The chart's policies list the same keys
 * (`mezzo.guests.record`), and refuse an admission that writes any other.
 */
export const ADMITTED_RECORD = {
  labels: [ADMITTED_LABEL],
  annotations: [ADMITTED_AS, ANNOTATION.agent, ANNOTATION.reserved, ANNOTATION.resources],
} as const;

import { ADMITTED_AS } from '../model/guest.ts';
import type { Pod } from './kubeObjects.ts';

/** The part of `ADMITTED_AS` that programs other than the operator read. */
export interface RecordedTerms {
  readonly uid: string;
  readonly role: string;
  readonly tier: string;
  readonly priority: number;
  readonly set: string;
  readonly unplaced?: true;
  readonly isStep?: true;
  readonly gangSize?: number;
  readonly maxRunSeconds?: number;
}

/**
 * Returns the terms on which Mezzo admitted a Pod, or undefined if the annotation is missing, is no
 * JSON or was copied from another Pod. Uses no schema, because the command is installed without zod.
 */
export function recordedTermsOf({ metadata }: Pod): RecordedTerms | undefined {
  const text = metadata.annotations?.[ADMITTED_AS];
  if (text === undefined) return undefined;
  try {
    const terms = JSON.parse(text) as Partial<RecordedTerms>;
    return terms.uid === metadata.uid ? (terms as RecordedTerms) : undefined;
  } catch {
    return undefined;
  }
}

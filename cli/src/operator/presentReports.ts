import {
  MAX_WHY_NAMES,
  type PresentReport,
  type PresentReports,
  WHY_PATH,
} from '../../../common/schema/http/presentReports.ts';
import type { Call } from '../command.ts';
import type { KubeObject } from '../objects.ts';
import { printNote } from '../terminal.ts';
import { OLD_OPERATOR, withOperator } from './askOperator.ts';

/** The stored status is a good answer too, so the operator's is not worth a longer wait. */
const PATIENCE_MS = 3_000;

const LATE = 'no answer from the operator; this is the stored status, which may be late';

/**
 * Asks the operator about a job, or about the PodSets of some Pods of one namespace. If it does not
 * answer, for whatever reason, prints a note and returns no report.
 */
export async function presentReports(
  call: Pick<Call, 'cluster' | 'options'>,
  kind: string,
  objects: readonly Pick<KubeObject, 'metadata'>[],
): Promise<readonly PresentReport[]> {
  const query = new URLSearchParams({ kind, namespace: objects[0]?.metadata.namespace ?? '' });
  for (const { metadata } of objects.slice(0, MAX_WHY_NAMES)) query.append('name', metadata.name);
  const signal = AbortSignal.timeout(PATIENCE_MS);
  const asking = withOperator(call, {
    work: (ask) => ask<PresentReports>(`${WHY_PATH}?${query.toString()}`),
    absent: OLD_OPERATOR,
    signal,
  });
  const answer = await new Promise<PresentReports>((resolve, reject) => {
    signal.addEventListener('abort', reject);
    asking.then(resolve, reject);
  }).catch(() => undefined);
  if (answer === undefined) printNote(LATE);
  return answer?.reports ?? [];
}

/** Returns the object with the report's explanation in place of its own. */
export const withReport = <T extends { readonly status?: object | undefined }>(
  object: T,
  { status: { conditions, pending } }: PresentReport,
): T => ({ ...object, status: { ...object.status, conditions, pending } });

interface EndedStatus {
  readonly finishedAt?: string | undefined;
  readonly conditions?:
    | readonly { readonly type: string; readonly lastTransitionTime?: string | undefined }[]
    | undefined;
}

/**
 * Returns when an AdhocJob's result was first visible; undefined if it has none. After an outage of
 * the operator that is later than `finishedAt`. The time to read or deliver a result counts from here.
 */
export function resultRecordedAt({ finishedAt, conditions }: EndedStatus): string | undefined {
  const changedAt = conditions?.find(({ type }) => type === 'Succeeded')?.lastTransitionTime ?? '';
  return finishedAt !== undefined && changedAt > finishedAt ? changedAt : finishedAt;
}

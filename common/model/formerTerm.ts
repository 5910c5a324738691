/** What a new leader knows about the end of the former term. */
export interface FormerTerm {
  /** When the former leader took the lease, by its own clock. */
  readonly startMs: number;
  /** The former leader cannot have led after this time, by its own clock. */
  readonly latestEndMs: number;
  /** How far its clock is behind ours, as far as that was observed. Negative if it is ahead. */
  readonly clockBehindMs: number;
}

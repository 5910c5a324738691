import { MAX_MOVED_PER_INSTANCE } from '../../../../../common/schema/crd/moves.ts';

/** Maximum number of tasks that move for one workload at a time. */
export const MAX_MOVED = 32;

const NO_HELP = 'moving tasks would not help';

/** Why no move helps, in the order in which the search meets these obstacles. */
const SENTENCES = {
  noRoom: () => `${NO_HELP}: too little capacity would come free`,
  fixed: (cause) => `${NO_HELP}: ${cause}`,
  tooMany: () =>
    `${NO_HELP}: at most ${MAX_MOVED_PER_INSTANCE} tasks move for one instance, and ${MAX_MOVED} for a gang`,
  noPlace: (pod) => `${NO_HELP}: no other node of its pool has capacity and quota for ${pod}`,
  budget: (cause) => `moving tasks is blocked ${cause}`,
  limit: (cause) => `moving tasks is blocked: the replacement of ${cause}`,
  oneAgent: (pod) =>
    `moving tasks is blocked: a move of ${pod} would leave its service on a single node; add a node`,
  tooLong: () => 'the search for tasks to move has reached its limit, and found none',
} as const satisfies Record<string, (detail: string) => string>;

export interface Hindrance {
  readonly kind: keyof typeof SENTENCES;
  /** Completes the sentence of the kind. */
  readonly detail?: string | undefined;
}

/** Describes the hindrance of the attempt that came closest to a move. */
export function describeHindrances(met: readonly Hindrance[]): string | undefined {
  const closest = Object.keys(SENTENCES)
    .flatMap((kind) => met.find((hindrance) => hindrance.kind === kind) ?? [])
    .at(-1);
  return closest && SENTENCES[closest.kind](closest.detail ?? '');
}

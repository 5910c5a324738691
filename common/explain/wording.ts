interface Cause {
  readonly code: string;
}

/** A table with a sentence for each code of a union. A sentence may have several clauses. */
export type Wording<Union extends Cause, Context = undefined> = {
  [Code in Union['code']]: (cause: Union & { readonly code: Code }, context: Context) => string;
};

/** Looks a cause up in its table. */
export function sentenceOf<Union extends Cause, Context>(
  table: Wording<Union, Context>,
  cause: Union,
  context: Context,
): string {
  return table[cause.code as Union['code']](cause, context);
}

interface Expression {
  readonly name?: string;
  readonly expression: string;
  readonly messageExpression?: string;
}

interface Manifest {
  readonly kind: string;
  readonly metadata?: { readonly name?: string };
  readonly spec?: {
    readonly variables?: readonly Expression[];
    readonly validations?: readonly Expression[];
  };
}

const GUARDED =
  /^variables\.(?<rule>\w+)(?<lapses> && variables\.isInstalled)? \? \((?<inner>.*)\) : (true|'')$/s;
const partsOf = (expression = '') => GUARDED.exec(expression)?.groups ?? {};

/**
 * Each validation of `pod-rules` as a policy of its own, with the conditions of its rule.
 * Releases until 12068233 had them in that form. Empty for any other manifest.
 */
export function podRulesOf({ kind, metadata, spec }: Manifest): readonly { kind: string }[] {
  if (!metadata?.name?.endsWith('-pod-rules')) return [];
  const variable = (wanted = ''): string =>
    spec?.variables?.find(({ name }) => name === wanted)?.expression ?? '';
  return (spec?.validations ?? []).map((validation) => {
    const { rule, lapses, inner } = partsOf(validation.expression);
    const all = variable(rule).slice(1, -1) + (lapses ? ` && ${variable('isInstalled')}` : '');
    const matchConditions = all.split(') &&\n(').map((expression) => ({ expression }));
    const messageExpression = partsOf(validation.messageExpression)['inner'];
    const validations = [{ expression: inner, ...(messageExpression && { messageExpression }) }];
    return { kind, spec: { matchConditions, validations } };
  });
}

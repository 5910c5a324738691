import type { Findings } from './types.ts';

/** Maps Marathon's built-in attribute names to Mezzo's. */
const BUILT_IN_ATTRIBUTES: { readonly [attribute: string]: string } = {
  hostname: 'hostname',
  '@hostname': 'hostname',
  '@zone': 'topology.kubernetes.io/zone',
  '@region': 'topology.kubernetes.io/region',
};

/** Matches literal values, optionally separated by `|`. Anything else is a regular expression. */
const PLAIN = /^\(?[\w./:@-]+(\|[\w./:@-]+)*\)?$/;

/**
 * Converts a Marathon or Chronos constraint, such as `["rack", "MAX_PER", "2"]`. Adds a note if the
 * constraint is not supported.
 */
export function marathonConstraint(
  words: readonly string[],
  instances: number,
  findings: Findings,
): readonly object[] {
  const [field = '', operator = '', value = ''] = words;
  const attribute = BUILT_IN_ATTRIBUTES[field] ?? field;
  const lost = (why: string): readonly object[] => {
    findings.note(`constraint ${words.join(' ')} is left out: ${why}`);
    return [];
  };
  const rule = ruleOf(operator.toUpperCase(), value, instances);
  if (typeof rule === 'string') return lost(rule);
  if (operator.toUpperCase() === 'GROUP_BY')
    findings.note(
      `GROUP_BY became a fixed limit per ${field}: raise it in spec.constraints when you add instances`,
    );
  if (BUILT_IN_ATTRIBUTES[field] === undefined)
    findings.note(
      `nodes need a label ${field}, or their Agent objects need an attribute with that name`,
    );
  return [{ attribute, ...rule }];
}

function ruleOf(operator: string, value: string, instances: number): object | string {
  const values = value.replace(/^\(|\)$/g, '').split('|');
  const maxPerValue = (limit: number): object => ({ operator: 'MaxPerValue', limit });
  switch (operator) {
    case 'UNIQUE':
      return maxPerValue(1);
    case 'MAX_PER':
      return Number(value) >= 1
        ? maxPerValue(Number(value))
        : 'MAX_PER needs a limit of at least 1';
    case 'GROUP_BY':
      return Number(value) >= 1
        ? maxPerValue(Math.max(1, Math.ceil(instances / Number(value))))
        : 'instances are spread where possible; add a MaxPerValue constraint to require it';
    case 'CLUSTER':
    case 'IS':
    case 'EQUALS':
      return value === ''
        ? 'it must name the value that all instances share'
        : { operator: 'In', values: [value] };
    case 'LIKE':
    case 'UNLIKE':
      return PLAIN.test(value)
        ? { operator: operator === 'LIKE' ? 'In' : 'NotIn', values }
        : 'patterns are not supported; list the values';
    default:
      return 'unknown constraint operator';
  }
}

import { celString } from './fields.ts';
import type { CelRule } from './kubeMeta.ts';

/**
 * CEL rules on "integer or string" fields, in a form that API servers before 1.34 accept.
 *
 * Those servers ignore the `maxLength` of such a field when they estimate the cost of a rule, and
 * assume a string as large as a request (3 MB). A rule that reads the field inside a list or a loop
 * then exceeds the budget, and the CRD is refused. For the element of a list literal they assume
 * the size of the field that carries the rule. So a rule goes on the enclosing object or map, and
 * reads the value through a list of one element. The real cost stays small: a value that exceeds
 * `maxLength` is refused before any rule runs.
 *
 * Source: kubernetes/kubernetes#132837, which corrects the estimate in 1.34.
 */

/** CEL that is true if `condition` holds with `variable` bound to `value`. */
export const withValue = (variable: string, value: string, condition: string): string =>
  `[${value}].all(${variable}, ${condition})`;

/** CEL that is true if `value` is an integer, or a string that matches `pattern`. */
export const isIntOrMatch = (value: string, pattern: RegExp): string =>
  withValue('v', value, `type(v) == int || v.matches(${celString(pattern.source)})`);

/**
 * Returns a CEL rule that requires an object's `field`, if present, to be an integer or a string
 * that matches `pattern`.
 */
export const intOrMatchRule = (field: string, pattern: RegExp, message: string): CelRule => ({
  rule: `!has(self.${field}) || ${isIntOrMatch(`self.${field}`, pattern)}`,
  message,
  fieldPath: `.${field}`,
});

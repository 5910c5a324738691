import { MAX_PRIORITY } from '../../../../common/model/job.ts';
import { type Input, isName, ofKind } from './input.ts';

/** Returns the priority of each WorkloadPriorityClass. Values outside Mezzo's range move into it, and keep their order. */
export function decidePriorities(input: Input): ReadonlyMap<string, string> {
  const classes = ofKind(input, 'WorkloadPriorityClass')
    .filter(({ name }) => isName(name))
    .map(({ name, object }) => ({ name, value: Math.trunc(object.number('value') ?? 0) }));
  const values = [...new Set(classes.map(({ value }) => value))].sort((a, b) => a - b);
  return new Map(
    classes.map(({ name, value }) => {
      const lower = values.indexOf(value);
      const higher = values.length - 1 - lower;
      return [name, String(Math.min(Math.max(value, lower), MAX_PRIORITY - higher))];
    }),
  );
}

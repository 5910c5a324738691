import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { REPOSITORY } from '../support/paths.ts';

interface Stage {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly selector: {
      readonly matchExpressions: readonly {
        readonly key: string;
        readonly values?: readonly string[];
      }[];
    };
  };
}

/**
 * kwok parses every number in an object as a float, but compares only strings, booleans and
 * integers with a condition's values. A condition on a number therefore gives the same result for
 * every object.
 * Source: kwok `pkg/utils/expression/selector.go`, hasValue.
 */
test.each(['local-cluster/nodes/kwokStages.yaml'])(
  '%s has no condition that compares a number with a string',
  (file) => {
    const stages = loadAll(readFileSync(join(REPOSITORY, file), 'utf8')) as readonly Stage[];
    const wrong = stages.flatMap(({ metadata: { name }, spec }) =>
      spec.selector.matchExpressions
        .filter(({ values = [] }) => values.some((value) => !Number.isNaN(Number(value))))
        .map(({ key }) => `${name}: ${key}`),
    );
    expect(stages.length).toBeGreaterThan(0);
    expect(wrong).toEqual([]);
  },
);

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY } from '../../../../local-cluster/support/paths.ts';

/** A quoted key with a domain, such as `'mezzo.dev/role'`. It may be a prefix that ends in `/`. */
const PREFIXED = /['`]((?:[a-z0-9-]+\.)+(?:dev|io|sh|com)\/(?!v\d)[\w.-]*)(?:'|`|\$\{)/g;
/** The literal or constant in `labels[…]` or `annotations?.[…]`. */
const SUBSCRIPT = /(?:labels|annotations)(?:\?\.)?\[(?:'([^']+)'|([A-Z_]+))\]/g;
const CONSTANT = /const ([A-Z_]+) = '([^']+)'/g;

/** Returns every label and annotation key that occurs in the sources of the operator. */
export function keysInSource(): readonly string[] {
  const text = globSync('{operator/src,common}/**/*.ts', { cwd: REPOSITORY })
    .filter((path) => !/\.test\.ts$|node_modules/.test(path))
    .map((path) => readFileSync(join(REPOSITORY, path), 'utf8'))
    .join('\n')
    .replaceAll(/^\s*(\/\/|\/?\*).*$/gm, '');
  const constants = Map.groupBy(text.matchAll(CONSTANT), ([, name]) => name);
  const subscripts = [...text.matchAll(SUBSCRIPT)].flatMap(
    ([, literal, name]) => literal ?? constants.get(name)?.map(([, , value]) => value) ?? [],
  );
  const prefixed = [...text.matchAll(PREFIXED)].map(([, key]) => key);
  return [...new Set([...prefixed, ...subscripts])].filter((key) => key !== undefined).toSorted();
}

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

/** Returns the code blocks of one language on a page, given by its path in the repository. */
export const codeBlocksIn = (page: string, language: string): readonly string[] =>
  [...readFileSync(join(REPOSITORY, page), 'utf8').matchAll(/^```(\w+)\n(.*?)^```/gms)].flatMap(
    ([, found, code = '']) => (found === language ? code : []),
  );

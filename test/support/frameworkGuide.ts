import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeBlocksIn } from './codeBlocks.ts';

const PAGE = 'docs/guide/frameworks.md';

/** The files that the guide's reader saves, by language, in the order of their code blocks. */
export const GUIDE_FILES = {
  ts: ['hello.ts', 'render.ts', 'render.test.ts'],
  yaml: ['framework.yaml', 'deploy.yaml'],
};

/** What the guide shows as the output of `hello.ts`. */
export const [HELLO_OUTPUT] = codeBlocksIn(PAGE, 'text');

/** The arguments of the guide's two calls of `mezzo sandbox`. */
export const [RUN_HELLO = [], RUN_TEST = []] = codeBlocksIn(PAGE, 'sh')
  .filter((block) => block.startsWith('npx mezzo sandbox'))
  .map((block) =>
    [...block.matchAll(/'(.*?)'|\S+/g)].slice(2).map(([word, quoted]) => quoted ?? word),
  );

export function saveGuideFiles(folder: string): void {
  writeFileSync(join(folder, 'package.json'), '{"type": "module"}');
  for (const [language, names] of Object.entries(GUIDE_FILES))
    for (const [index, code] of codeBlocksIn(PAGE, language).entries()) {
      const name = names[index];
      if (name === undefined) throw new Error(`add the new ${language} block to GUIDE_FILES`);
      writeFileSync(join(folder, name), code);
    }
}

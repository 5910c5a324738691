import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeBlocksIn } from './codeBlocks.ts';

const PAGE = 'docs/guide/frameworks.md';

/** The files that the guide's reader saves, by language, in the order of their code blocks. */
export const GUIDE_FILES = {
  ts: ['hello.ts', 'render.ts', 'render.test.ts'],
  yaml: ['framework.yaml', 'deploy.yaml'],
};

/** The manifests that follow those of `GUIDE_FILES`, which a test applies to a running sandbox. */
const SANDBOX_FILES = ['rival.yaml', 'urgent.yaml'];

/** A competing team, and a production job that needs all of the sandbox's nodes. */
export const [RIVAL = '', URGENT = ''] = codeBlocksIn(PAGE, 'yaml').slice(GUIDE_FILES.yaml.length);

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
  const files = { ...GUIDE_FILES, yaml: [...GUIDE_FILES.yaml, ...SANDBOX_FILES] };
  for (const [language, names] of Object.entries(files))
    for (const [index, code] of codeBlocksIn(PAGE, language).entries()) {
      const name = names[index];
      if (name === undefined) throw new Error(`add the new ${language} block to GUIDE_FILES`);
      writeFileSync(join(folder, name), code);
    }
}

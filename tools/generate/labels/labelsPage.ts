import { code, generatedMark, pageOf } from '../markdown.ts';
import { fullKeyOf, type KeyRow } from './keySection.ts';
import { KEY_SECTIONS } from './keys.ts';

const INTRODUCTION = `This page lists every label and annotation that Mezzo defines, with its scheduling gates, finalizers and extended resources.
Mezzo also reads [Kueue's labels](kueue.md), and writes [hardware labels](../concepts/pools.md#choose-nodes-by-their-hardware) on nodes.`;

const rowOf = (row: KeyRow): string => `| ${code(fullKeyOf(row))} | ${row[1]} | ${row[2]} |`;

/** Generates the reference of the keys below `mezzo.dev/`. */
export const labelsPage = (): string =>
  pageOf([
    '# Labels and annotations',
    '',
    generatedMark('`tools/generate/labels`'),
    '',
    INTRODUCTION,
    ...KEY_SECTIONS.flatMap(({ title, introduction, rows }) => [
      '',
      `## ${title}`,
      '',
      introduction,
      '',
      '| key | used as | meaning |',
      '|---|---|---|',
      ...rows.map(rowOf),
    ]),
  ]);

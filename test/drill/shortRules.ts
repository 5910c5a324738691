import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

const RULES = join(REPOSITORY, 'charts/mezzo/files/rules.yaml');

const SHORTER: readonly (readonly [RegExp, string])[] = [
  [/\[1h\]/g, '[2m]'],
  [/\[1[05]m\]/g, '[1m]'],
  [/^( +for:) .+$/gm, '$1 3s'],
  // Lower the thresholds for a preemption storm (count) and for a slow start (seconds).
  [/> 20$/gm, '> 2'],
  [/> 300$/gm, '> 30'],
];

/**
 * Returns the chart's rules with look-back windows cut from hours to minutes, and waits cut to
 * seconds.
 */
export async function shortRules(): Promise<string> {
  let text = await readFile(RULES, 'utf8');
  for (const [long, short] of SHORTER) text = text.replaceAll(long, short);
  return text;
}

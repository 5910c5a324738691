import { dump } from 'js-yaml';
import type { Answer } from './command.ts';

export const yamlOf = (data: unknown): string => dump(data, { noRefs: true, lineWidth: -1 });

/**
 * Formats the result of any command. If the result has no data, its text is printed regardless of
 * the format.
 */
export function written({ text, data }: Answer, format: 'json' | 'yaml' | undefined): string {
  if (data === undefined || format === undefined) return text === '' ? '' : `${text.trimEnd()}\n`;
  return format === 'json' ? `${JSON.stringify(data, null, 2)}\n` : yamlOf(data);
}

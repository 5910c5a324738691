import { yamlOf } from '../../common/manifests/scalars.ts';
import type { Answer } from './command.ts';
import { escapeControls, jsonOf } from './terminal.ts';

/**
 * Formats the result of any command. If the result has no data, its text is printed regardless of
 * the format.
 */
export function written({ text, data }: Answer, format: 'json' | 'yaml' | undefined): string {
  if (data === undefined || format === undefined)
    return text === '' ? '' : `${escapeControls(text.trimEnd())}\n`;
  return format === 'json' ? `${jsonOf(data, 2)}\n` : yamlOf(data);
}

/** Formats one item of a stream as a line of JSON or as a YAML document. */
export const streamItem = (data: unknown, format: 'json' | 'yaml'): string =>
  format === 'json' ? jsonOf(data) : `---\n${yamlOf(data).slice(0, -1)}`;

import type { ComponentChildren } from 'preact';
import { textParts } from './textParts.ts';

/**
 * Renders program output with its terminal colours. Control characters are shown as symbols,
 * because hidden control characters could mislead the reader.
 */
export const drawnText = (text: string): ComponentChildren =>
  textParts(text).map(({ text: part, kind }) =>
    kind === undefined ? part : <span class={kind}>{part}</span>,
  );

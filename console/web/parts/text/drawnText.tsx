import type { ComponentChildren } from 'preact';
import { textParts } from './textParts.ts';

/**
 * Renders program output with its terminal colours. Control characters are made visible, because
 * they could mislead the reader.
 */
export const drawnText = (text: string): ComponentChildren =>
  textParts(text).map(({ text: part, kind }) =>
    kind === undefined ? part : <span class={kind}>{part}</span>,
  );

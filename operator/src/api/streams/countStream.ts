import type { ServerResponse } from 'node:http';
import type { AppOptions, StreamedTo } from '../context.ts';

/** Counts a stream from now until it closes. */
export function countStream(
  { onStream }: Pick<AppOptions, 'onStream'>,
  reader: StreamedTo,
  response: ServerResponse,
): void {
  if (onStream === undefined || response.destroyed) return;
  onStream(reader, 1);
  response.once('close', () => onStream(reader, -1));
}

import type { ServerResponse } from 'node:http';

/**
 * Header that marks a response as incomplete. A header is needed because Mesos response bodies and
 * streams have no field for this.
 */
export const PARTIAL_HEADER = 'Mezzo-Partial';

/** Marks a response as containing only the objects that the caller may see. */
export function markPartial(response: ServerResponse): void {
  response.setHeader(PARTIAL_HEADER, 'true');
}

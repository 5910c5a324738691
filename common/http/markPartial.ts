import type { ServerResponse } from 'node:http';

/**
 * Header that marks a response as incomplete. The bodies of Mesos routes and of streams have no
 * field for this.
 */
export const PARTIAL_HEADER = 'Mezzo-Partial';

/** Marks a reply as limited to the objects that its caller may see. */
export function markPartial(response: ServerResponse): void {
  response.setHeader(PARTIAL_HEADER, 'true');
}

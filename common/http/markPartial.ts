import type { ServerResponse } from 'node:http';

/** A header, because the bodies of the Mesos routes and of streams have no field for it. */
export const PARTIAL_HEADER = 'Mezzo-Partial';

/** Marks a reply as limited to the objects that its caller may see. */
export function markPartial(response: ServerResponse): void {
  response.setHeader(PARTIAL_HEADER, 'true');
}

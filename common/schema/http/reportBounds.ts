/**
 * Maximum number of Pods in a usage report, more than any node runs. It is in its own file because
 * the node agent does not load zod.
 */
export const MAX_REPORTED_PODS = 1000;

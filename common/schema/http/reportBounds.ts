/**
 * Maximum number of Pods in a usage report; no node runs that many. The constant has its own file
 * because the node agent does not load zod.
 */
export const MAX_REPORTED_PODS = 1000;

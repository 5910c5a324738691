/** The most Pods one usage report may carry; more than any node runs. Here, as the node agent does not load zod. */
export const MAX_REPORTED_PODS = 1000;

/**
 * Path on the operator where a node's actuator asks which Pods borrow CPU and requests an eviction.
 * The constant has its own file because the actuator does not load zod.
 */
export const LENDING_REPORT_PATH = '/agent/v1/lending';

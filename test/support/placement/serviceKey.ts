/** The key of a workload whose tasks are a service. `placement` itself knows no kind of job. */
export const serviceKey = (name: string): string => `ServiceJob/apps/${name}`;

export const isCronJob = (key: string): boolean => key.startsWith('CronJob/');

/** Display name of a job: `shop/checkout`. */
export const jobName = (key: string): string => key.slice(key.indexOf('/') + 1);

/** Version of Mesos whose wire contract is served. */
export const MESOS_VERSION = '1.11.0';

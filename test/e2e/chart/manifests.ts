import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';

const API_VERSION = 'mezzo.dev/v1alpha1';

/** Combines objects into one List document for `apply`. */
export const listOf = (...items: readonly object[]): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

export const roleOf = (path: string): object => ({
  apiVersion: API_VERSION,
  kind: 'Role',
  metadata: { name: path },
  spec: { path },
});

export const quotaOf = (role: string, amounts: object): object => ({
  apiVersion: API_VERSION,
  kind: 'Quota',
  metadata: { name: role },
  spec: { role, ...amounts },
});

interface Sleepers {
  readonly name: string;
  readonly role: string;
  /** Omit this if something else, such as an autoscaler, sets the instance count. */
  readonly instances?: number;
  /** CPU per instance. Defaults to 20m. */
  readonly cpus?: string;
  readonly tier?: string;
  /** How long a task sleeps. Defaults to a day. */
  readonly seconds?: number;
  /** A shell script that runs instead of `sleep`. */
  readonly script?: string;
}

/** A job whose tasks sleep until they are stopped. */
export const sleepers = (
  kind: 'ServiceJob' | 'AdhocJob',
  { name, role, instances, cpus = '20m', tier, seconds = 86_400, script }: Sleepers,
): object => ({
  apiVersion: API_VERSION,
  kind,
  metadata: { name, namespace: 'default' },
  spec: {
    role,
    ...(instances !== undefined && { instances }),
    ...(tier !== undefined && { tier }),
    template: {
      image: BUSYBOX_IMAGE,
      imagePullPolicy: 'Never',
      command: script === undefined ? ['sleep', `${seconds}`] : ['sh', '-c', script],
      killGraceSeconds: 1,
      resources: { cpus, mem: '32Mi' },
    },
  },
});

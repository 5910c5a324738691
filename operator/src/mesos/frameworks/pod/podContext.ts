import type { RolePath } from '../../../../../common/model/ids.ts';
import type { Result } from '../../../../../common/model/result.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { FrameworkPlace } from '../types.ts';
import type { FetcherConfig, HeldVolume, PortRange } from './podConfig.ts';
import type { Privileges } from './privileges.ts';

/** Input for a task's Pod from its framework, its offers and the operator's configuration. */
export interface PodContext {
  readonly place: FrameworkPlace;
  readonly role: RolePath;
  readonly podTemplate: FrameworkObject['spec']['podTemplate'];
  readonly defaultImage: string;
  readonly runAsUser: number;
  /** Fetcher settings. Without them, tasks with URIs are rejected. */
  readonly fetcher?: FetcherConfig;
  /** Ports of the accepted offers; absent: none. */
  readonly offeredPorts?: readonly PortRange[];
  /** Persistent volumes of the accepted offers; absent: none. */
  readonly volumes?: readonly HeldVolume[];
  /** Privileges of the framework's principal; absent: none. */
  readonly privileges?: Privileges;
}

/** A value, or an error message with the field, for TASK_ERROR with REASON_TASK_INVALID. */
export type Translated<T> = Result<T, string>;

/**
 * Path of the sandbox in a task's container. Source: Mesos `src/slave/flags.cpp`,
 * `sandbox_directory`.
 */
export const SANDBOX = '/mnt/mesos/sandbox';

/** A name that is a DNS label. */
export const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

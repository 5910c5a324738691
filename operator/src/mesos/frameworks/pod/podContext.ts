import type { RolePath } from '../../../../../common/model/ids.ts';
import type { Result } from '../../../../../common/model/result.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { FetcherConfig } from '../../../tasks/fetcherContainer.ts';
import type { FrameworkPlace } from '../types.ts';
import type { HeldVolume, PortRange } from './podConfig.ts';
import type { Privileges } from './privileges.ts';

/**
 * Inputs for building a task's Pod. They come from the framework, the accepted offers and the
 * operator's configuration.
 */
export interface PodContext {
  readonly place: FrameworkPlace;
  readonly role: RolePath;
  /** True if the framework named `*`, and its namespace has a role. */
  readonly isInherited?: boolean;
  readonly podTemplate: FrameworkObject['spec']['podTemplate'];
  readonly templates?: FrameworkObject['spec']['templates'];
  /** True if a template supplies the image, with its command and working directory. */
  readonly hasEntrypoint?: boolean;
  /** The tier of tasks without revocable resources. Default: production. */
  readonly tier?: FrameworkObject['spec']['tier'];
  readonly defaultImage: string;
  readonly runAsUser: number | undefined;
  /** Fetcher settings. Without them, tasks with URIs are rejected. */
  readonly fetcher?: FetcherConfig;
  /** Ports in the accepted offers. Defaults to none. */
  readonly offeredPorts?: readonly PortRange[];
  /** Persistent volumes in the accepted offers. Defaults to none. */
  readonly volumes?: readonly HeldVolume[];
  /** Privileges of the framework's principal. Defaults to none. */
  readonly privileges?: Privileges;
}

/**
 * A value, or an error message that names the invalid field. The message is sent with TASK_ERROR
 * and REASON_TASK_INVALID.
 */
export type Translated<T> = Result<T, string>;

/** A name that is a DNS label. */
export const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

import type { MesosCapability } from '../../../../../common/schema/mesos/framework.ts';

/** Whether the updates of a framework's tasks are sent. */
export type Audience =
  | { readonly kind: 'known'; readonly capabilities: ReadonlySet<MesosCapability> }
  /** The framework has completed, so its tasks are ended without sending updates. */
  | { readonly kind: 'completed' }
  | { readonly kind: 'unknown' };

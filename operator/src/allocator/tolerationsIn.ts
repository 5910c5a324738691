import type { Toleration } from '../../../common/model/taints.ts';
import type { AllocatorFramework } from './types.ts';

/** Returns the tolerations of a framework's tasks in one role. */
export const tolerationsIn = (
  framework: AllocatorFramework | undefined,
  role: string,
): readonly Toleration[] =>
  framework?.tolerations?.filter((toleration) => (toleration.role ?? role) === role) ?? [];

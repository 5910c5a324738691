import { isPerAgent } from '../../../../common/model/desiredInstances.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Neighbours } from '../dependencies/rules/neighbours.ts';

/**
 * True for an AdhocJob whose stored start no decision reads while its Pods exist. A limit on the run
 * time, the wait for agents, and the jobs before and after a step all read it.
 */
export const standsAlone = (
  { metadata: { name }, spec }: AdhocJobObject,
  jobs: Neighbours,
): boolean =>
  spec.maxRunSeconds === undefined &&
  !isPerAgent({ spec }) &&
  (spec.after ?? []).length + jobs.childrenOf(name).length + jobs.laterSteps(name).length === 0;

import { LABEL } from '../../../common/model/labels.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { type Facts, isReady } from '../model/facts/facts.ts';
import type { PodRecord } from '../model/facts/podRecord.ts';

/**
 * Whether an update waits for a person, and has reason to: at least two of the nodes that its status
 * blames did get a Pod of the new template, and have been lost since. Nobody approves in a story, so
 * such an update stays paused.
 * Source: docs/guide/updates.md, on `AgentsFailing`.
 */
export function isPausedForDeadNodes(facts: Facts, job: ServiceJobObject): boolean {
  const { state, targetHash, lostAgents = [] } = job.status?.update ?? {};
  if (state !== 'ROLL_FORWARD_PAUSED') return false;
  const hasLostItsNode = ({ node, createdMs }: PodRecord): boolean =>
    !facts.node(node) || facts.nodeVersions(node, createdMs).some((was) => !isReady(was));
  const lost = facts
    .podsOf(job.metadata.uid ?? '')
    .filter(({ pod }) => pod.metadata.labels?.[LABEL.templateHash] === targetHash)
    .filter(hasLostItsNode);
  return lostAgents.filter((name) => lost.some(({ node }) => node === name)).length >= 2;
}

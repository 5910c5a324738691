import type { Facts } from './facts.ts';
import { quorumOfParts, readGang } from './gang.ts';
import { isServing, type PodRecord, settingOf, showsError, writtenGangSize } from './podRecord.ts';

const SERVICES = /^(ReplicaSet|StatefulSet)$/;

function takesRequests({ pod: { metadata } }: PodRecord): boolean {
  const index = metadata.labels?.['leaderworkerset.sigs.k8s.io/worker-index'];
  return index ? index === '0' : SERVICES.test(metadata.ownerReferences?.[0]?.kind ?? '');
}

/**
 * Returns the time that the gang of a guest has left by the leaders' clocks, if it lacks a stuck
 * member and does not serve.
 * Source: docs/concepts/gangs.md, "Stuck members".
 */
export function stuckGangLeftMs(facts: Facts, member: PodRecord): number | undefined {
  const pods = member.kind === 'guest' ? facts.podsOf(member.owner ?? '') : [];
  const sinceMs = Math.min(...pods.map(({ firstErrorMs = Infinity }) => firstErrorMs));
  if (sinceMs === Infinity) return undefined;
  const { members = [], quorum = 0 } = readGang(facts, member, [member]) ?? {};
  if (members.some((each) => isServing(each) && takesRequests(each))) return undefined;
  const sound = members.filter(({ pod }) => !showsError(pod));
  const needed = writtenGangSize(member.pod) ? quorum : quorumOfParts(facts, member, sound);
  if (quorum < 1 || needed - sound.length <= Math.max(0, quorum - members.length)) return undefined;
  const startMs = Math.min(...members.map(({ placed }) => placed?.atMs ?? 0));
  const timeoutMs = 1000 * Number(settingOf(member.pod, 'gang-timeout-seconds') ?? 1800);
  return timeoutMs - facts.measuredSince(Math.max(sinceMs, startMs));
}

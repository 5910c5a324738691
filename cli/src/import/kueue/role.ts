import { parseCount } from '../../../../common/schema/quantity.ts';
import { type Input, KUEUE_GROUP, ofKind, type Source } from './input.ts';
import { hasRivals } from './quota.ts';
import type { Member } from './tree.ts';

/** A Role without a list may be open to namespaces without a role, so a role without users lists Mezzo's own. */
const NO_TENANT = 'mezzo-system';
const MAX_NAMESPACES = 256;

/** Kueue reports the share of a queue only while its Configuration has fair sharing on. */
export const hasFairSharing = (input: Input): boolean =>
  ofKind(input, 'ClusterQueue').some(({ object }) => object.at('status').has('fairSharing')) ||
  ofKind(input, 'Configuration', `config.${KUEUE_GROUP}`).some(({ object }) =>
    object.text('apiVersion')?.endsWith('/v1beta1')
      ? object.at('fairSharing').isTrue('enable')
      : Boolean(object.peek('fairSharing')),
  );

export function writeRole(member: Member, namespaces: readonly string[], isFair: boolean): void {
  const { source, name, path, isQueue } = member;
  // Kueue always lends, and preempts without a delay. The Role of each queue says whether it preempts.
  const sharing = {
    reclaim: isFair ? 'FairShare' : 'Guarantee',
    afterSeconds: 0,
    minRunSeconds: 0,
  };
  source.outcome = `role ${path}`;
  source.write('Role', name, {
    path,
    weight: weightOf(source, isFair),
    namespaces: isQueue ? namespaceListOf(source, namespaces) : [NO_TENANT],
    ...(isQueue ? { preemption: { enabled: preempts(member) } } : { sharing }),
  });
}

function namespaceListOf(source: Source, namespaces: readonly string[]): readonly string[] {
  if (namespaces.length === 0) {
    source.note(
      `no working LocalQueue leads to it; to use the Role, replace ${NO_TENANT} in its spec.namespaces`,
    );
    return [NO_TENANT];
  }
  if (namespaces.length <= MAX_NAMESPACES) return namespaces;
  source.note(
    `the Role lists no namespaces, because it can list only ${MAX_NAMESPACES}, so only those that name it in mezzo.dev/role may use it; split the queue`,
  );
  return [];
}

function weightOf(source: Source, isFair: boolean): number | undefined {
  const text = source.spec.at('fairSharing').text('weight') ?? '1';
  const asked = parseCount(text);
  if (asked === undefined)
    source.problem(
      `fairSharing.weight ${JSON.stringify(text)} cannot be read; write a number such as 2 or 0.5`,
    );
  if (asked === undefined || asked === 1) return undefined;
  const weight = Math.min(1_000_000, Math.max(0.001, asked));
  if (weight !== asked)
    source.note(`fairSharing.weight is set to ${weight}, because ${text} is not allowed`);
  if (!isFair)
    source.note(
      "fairSharing.weight orders only waiting Pods; if Kueue has fair sharing on, set sharing.reclaim: FairShare in the cohort's Role",
    );
  return weight;
}

/** A Role has one switch for all that Kueue's policies allow separately. */
function preempts(member: Member): boolean {
  const { source } = member;
  const policies = source.spec.at('preemption');
  const policy = (field: string, ...others: readonly string[]): string => {
    const [value, known] = [policies.text(field) ?? 'Never', ['Never', 'LowerPriority', ...others]];
    if (!known.includes(value))
      source.problem(
        `preemption.${field} is ${JSON.stringify(value)}; write one of ${known.join(', ')}`,
      );
    return value;
  };
  const within = policy('withinClusterQueue', 'LowerOrNewerEqualPriority');
  const reclaim = policy('reclaimWithinCohort', 'Any');
  if (within === 'Never' && (reclaim === 'Never' || !hasRivals(member))) return false;
  if (within === 'Never')
    source.note(
      'withinClusterQueue is Never, but a role that reclaims also preempts its own lower priorities; give its Pods one priority to avoid that',
    );
  if (within === 'LowerOrNewerEqualPriority')
    source.note(
      'withinClusterQueue: Pods of equal priority do not preempt each other; use mezzo.dev/priority to rank them',
    );
  if (reclaim !== 'Any' && hasRivals(member))
    source.note(
      `reclaimWithinCohort is ${reclaim}, but the role reclaims from borrowers of any priority; preemption.enabled: false in its Role ends all its preemptions`,
    );
  return true;
}

/** The operator's response. See the `WhatIf` type in the operator's source. */
export interface WhatIfAnswer {
  readonly running: number;
  readonly wanted: number;
  readonly asked: number;
  readonly unjudged?: string;
  readonly uncertain?: string;
  readonly notes?: readonly string[];
  readonly starts: readonly { readonly agent: string; readonly instances: number }[];
  readonly why?: string;
  readonly moves?: PredictedMoves;
  readonly preempts?: {
    readonly agent: string;
    readonly afterSeconds: number;
    readonly rule?: string;
    readonly victims: readonly {
      readonly pod: string;
      readonly job: string;
      readonly workload?: string;
    }[];
    /** Number of further victims that the caller is not allowed to list. */
    readonly hiddenVictims?: number;
    readonly offers: number;
    readonly inAll: { readonly instances: number; readonly victims: number };
  };
}

/** The response for a manifest. A workload that the caller may not ask about is left out of the rest. */
export interface ManifestAnswers {
  readonly answers: readonly (WhatIfAnswer | { readonly refused: string })[];
  readonly notes: readonly string[];
}

/** The tasks that would move to other agents, so that `instances` pending instances start. */
export interface PredictedMoves {
  readonly afterSeconds: number;
  readonly instances: number;
  readonly tasks: readonly Readonly<Record<'pod' | 'job' | 'from' | 'to', string>>[];
  /** Number of further tasks that the caller is not allowed to list. */
  readonly hiddenTasks?: number;
}

/** Replaces the moved tasks that a caller may not see with their number. */
export function withSeenMoves(
  moves: PredictedMoves,
  seesPod: (pod: string) => boolean,
): PredictedMoves {
  const tasks = moves.tasks.filter(({ pod }) => seesPod(pod));
  return {
    ...moves,
    tasks,
    hiddenTasks: (moves.hiddenTasks ?? 0) + moves.tasks.length - tasks.length,
  };
}

const MAX_AGENTS = 10;

/** Turns `Deployment/shop/web` into `Deployment/web`, to stand beside a Pod that shows the namespace. */
export const withoutNamespace = (workload: string): string => workload.replace(/\/.*\//, '/');

const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;

/**
 * Describes the result for one workload. The first line is the whole outcome, so it counts the
 * instances that start only after evictions or moves. `why` is shown only if some are left to wait.
 */
export function describeAnswer(
  name: string,
  answer: WhatIfAnswer,
  caller = 'this service account',
): string {
  const { running, wanted, asked, starts, why, preempts, moves, unjudged, uncertain } = answer;
  if (running + asked === 0 && unjudged && !why) return `${name}: not evaluated: ${unjudged}`;
  if (asked === 0 && !why) return `${name}: already has all requested instances`;
  const now = starts.reduce((sum, { instances }) => sum + instances, 0);
  // The figures of a gang include the members of its other workloads.
  const later = Math.min(asked - now, preempts?.inAll.instances ?? moves?.instances ?? 0);
  const when = later ? `${now ? `, ${now} now and ${later}` : ''} ${afterText(answer)}` : ' now';
  const places = starts.map(({ agent, instances }) => `${agent} (${instances})`);
  return [
    `${name}: ${now + later} of ${counted(asked, 'instance')} would start${when}` +
      (running ? `; it already has ${running}` : '') +
      (wanted > asked ? `; ${wanted - asked} more were not evaluated` : ''),
    now &&
      `on ${places.slice(0, MAX_AGENTS).join(', ')}` +
        (places.length > MAX_AGENTS ? ` and ${places.length - MAX_AGENTS} other nodes` : ''),
    moves && movesText(moves, caller),
    preempts && (moves ? 'without moves, ' : '') + preemptionText(preempts, caller),
    why &&
      (!later || now + later < asked) &&
      `${now + later ? 'the others wait' : 'it waits'}: ${why}`,
    unjudged && `not evaluated: ${unjudged}`,
    uncertain && `this may turn out otherwise: ${uncertain}`,
    ...(answer.notes ?? []),
  ]
    .filter(Boolean)
    .join('\n  ');
}

function afterText({ preempts, moves }: WhatIfAnswer): string {
  const victims = preempts?.inAll.victims;
  if (victims) return `after evicting ${moves ? 'or moving Pods' : counted(victims, 'Pod')}`;
  return moves ? 'after moving Pods' : 'later';
}

const stepText = (what: string, seconds: number, deed: string): string =>
  `to fit ${what}${seconds ? `, after a wait of ${seconds} s` : ''}, Mezzo would ${deed}`;

const listed = (pods: readonly string[], hidden: number | undefined, caller: string): string =>
  pods.concat(hidden ? `${counted(hidden, 'Pod')} that ${caller} may not list` : []).join(', ');

function movesText(moves: PredictedMoves, caller: string): string {
  const moved = moves.tasks.map(({ pod, from, to }) => `${pod} from ${from} to ${to}`);
  const deed = `move ${listed(moved, moves.hiddenTasks, caller)}`;
  return stepText(counted(moves.instances, 'instance'), moves.afterSeconds, deed);
}

function preemptionText(preempts: NonNullable<WhatIfAnswer['preempts']>, caller: string): string {
  const evicted = listed(
    preempts.victims.map(
      ({ pod, job, workload = job }) => `${pod} of ${withoutNamespace(workload)}`,
    ),
    preempts.hiddenVictims,
    caller,
  );
  const deed = evicted
    ? `evict ${evicted}${preempts.rule ? ` (rule: ${preempts.rule})` : ''}`
    : `take capacity that is ${preempts.offers ? 'offered to a framework' : 'reserved for another Pod'}`;
  return stepText(`the next instance on ${preempts.agent}`, preempts.afterSeconds, deed);
}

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
    readonly victims: readonly { readonly pod: string; readonly job: string }[];
    /** Number of further victims that the caller is not allowed to list. */
    readonly hiddenVictims?: number;
    readonly offers: number;
    readonly inAll?: { readonly instances: number; readonly victims: number };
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

/** Describes the result for one job in sentences, most important first. */
export function describeAnswer(
  name: string,
  answer: WhatIfAnswer,
  caller = 'this service account',
): string {
  const { running, wanted, asked, starts, why, preempts } = answer;
  const started = starts.reduce((sum, { instances }) => sum + instances, 0);
  const beside = running === 0 ? '' : ` beside the ${running} it has`;
  if (running + asked === 0 && answer.unjudged !== undefined && why === undefined)
    return `${name}: not evaluated: ${answer.unjudged}`;
  if (asked === 0 && why === undefined) return `${name}: already has all requested instances`;
  const rest = wanted > asked ? `; ${wanted - asked} more were not evaluated` : '';
  const lines = [
    `${name}: ${started} of ${asked} ${asked === 1 ? 'instance' : 'instances'} would start now${beside}${rest}`,
  ];
  const places = starts.map(({ agent, instances }) => `${agent} (${instances})`);
  if (places.length > 0)
    lines.push(
      `on ${places.slice(0, MAX_AGENTS).join(', ')}` +
        (places.length > MAX_AGENTS ? ` and ${places.length - MAX_AGENTS} other nodes` : ''),
    );
  if (why !== undefined) lines.push(`${started === 0 ? 'it waits' : 'the others wait'}: ${why}`);
  if (answer.moves !== undefined) lines.push(movesText(answer.moves, caller));
  if (preempts !== undefined)
    lines.push((answer.moves ? 'without moves, ' : '') + preemptionText(preempts, caller));
  const { instances = 0, victims = 0 } = preempts?.inAll ?? {};
  if (instances > 1)
    lines.push(
      `in all, ${instances} instances would get capacity by stopping ${victims} ${victims === 1 ? 'task' : 'tasks'}`,
    );
  if (answer.unjudged !== undefined) lines.push(`not evaluated: ${answer.unjudged}`);
  if (answer.uncertain !== undefined)
    lines.push(`this may turn out otherwise: ${answer.uncertain}`);
  return lines.concat(answer.notes ?? []).join('\n  ');
}

const hiddenText = (count: number, caller: string): readonly string[] =>
  count === 0 ? [] : [`${count} ${count === 1 ? 'task' : 'tasks'} that ${caller} may not list`];

function movesText(
  { afterSeconds, instances, tasks, hiddenTasks = 0 }: PredictedMoves,
  caller: string,
): string {
  const when = afterSeconds === 0 ? '' : `, after a wait of ${afterSeconds} s`;
  const moved = [
    ...tasks.map(({ pod, from, to }) => `${pod} from ${from} to ${to}`),
    ...hiddenText(hiddenTasks, caller),
  ];
  return `to fit ${instances} ${instances === 1 ? 'instance' : 'instances'}${when}: these tasks would move: ${moved.join(', ')}`;
}

function preemptionText(
  {
    agent,
    afterSeconds,
    victims,
    hiddenVictims = 0,
    offers,
  }: NonNullable<WhatIfAnswer['preempts']>,
  caller: string,
): string {
  const when = afterSeconds === 0 ? '' : `, once it has waited ${afterSeconds} s`;
  const stopped = [
    ...victims.map(({ pod, job }) => `${pod} of ${job}`),
    ...hiddenText(hiddenVictims, caller),
  ].join(', ');
  if (stopped === '' && offers === 0)
    return `to fit the next instance on ${agent}${when}: it would take capacity that is reserved for another task`;
  return stopped === ''
    ? `to fit the next instance on ${agent}${when}: ${offers} offers to frameworks would be rescinded`
    : `to fit the next instance on ${agent}${when}: these tasks would be stopped: ${stopped}`;
}

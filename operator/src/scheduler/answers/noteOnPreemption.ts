import {
  evenWithoutVictims,
  NO_HELP,
  type NoPlan,
} from '../../placement/preemption/searchAgents.ts';

/** What a pending report has said before it turns to preemption. */
export interface Said {
  readonly sentences: readonly string[];
  /** True if the sentences describe a limit, and not the agents. */
  readonly isAtLimit: boolean;
  /** The result of `exceedsAllowedAgents`. */
  readonly exceedsAllowed: boolean;
}

/** Matches the amounts that follow a sentence about agents that lack resources. */
const SHORTFALL = / \((?:nearest: |it lacks ).*/;

/**
 * Says why preemption has no plan, without repeating the report. That preemption would not help is
 * worth a sentence only if it reveals a further obstacle, or if agents lack resources, because only
 * then does a reader expect an eviction. A job that no agent's taints allow gets no note.
 */
export function noteOnPreemption(noPlan: NoPlan, said: Said): string | undefined {
  const { kind, why, briefly, obstacles = [] } = noPlan;
  if (briefly !== undefined) return briefly;
  if (kind === 'blocked' || kind === 'waiting') return why;
  if (kind === 'noAgent') return said.isAtLimit || said.exceedsAllowed ? why : undefined;
  const named = said.sentences.map((sentence) =>
    sentence.replace(SHORTFALL, '').replace(/^the node /, '1 node '),
  );
  const further = obstacles.filter(({ text, isLimit }) =>
    isLimit ? !said.isAtLimit : !named.includes(text),
  );
  if (further.length > 0) return evenWithoutVictims(further);
  if (!said.sentences.some((sentence) => SHORTFALL.test(sentence))) return undefined;
  return obstacles.length === 0 ? why : `${NO_HELP}: too little capacity would come free`;
}

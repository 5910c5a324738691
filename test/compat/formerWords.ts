/** Phrases of the recorded messages that have changed since, each with today's words. The longer phrases come first. */
const REWORDED: readonly (readonly [RegExp, string])[] = [
  [/\bthere is room and quota\b/g, 'there is enough capacity and quota'],
  [/\broom is being gathered\b/g, 'capacity is being reserved'],
  [/\bgathers room\b/g, 'reserves capacity'],
  [/\bmake room\b/g, 'free capacity'],
  [/\bheld for other\b/g, 'reserved for other'],
  [/\blend(s? too little)\b/g, 'offer$1'],
  [/(?<= )room\b/g, 'capacity'],
  [/(?<=(?:\d|no|larger|matching) )agent(s?)\b/g, 'node$1'],
  [/(?<=, 1 )(run|wait)\b/g, '$1s'],
  // The message has named this limit before.
  [/; preemption would not help: [^;]* only beyond the \w+ limit of role [\w/-]+/g, ''],
  // Nobody expects an eviction where a constraint or a maintenance window rules out every node.
  [/(?<=maintenance window); preemption would not help: no node could run the task [^;]*/g, ''],
];

/** Returns a copy of a status whose messages use today's words, so that only their facts can differ. */
export const inTodaysWords = <Status>(status: Status): Status =>
  status &&
  (JSON.parse(JSON.stringify(status), (key, value: unknown) =>
    typeof value === 'string' && (key === 'message' || key === 'summary')
      ? REWORDED.reduce((text, [phrase, words]) => text.replace(phrase, words), value)
      : value,
  ) as Status);

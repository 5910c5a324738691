/** Each phrase has several words, so that it matches no name of a role or a node. */
const PHRASES = [
  [/ an instance of (?:this|the) job\b/g, ' a task of this framework'],
  [/ another job\b/g, ' other work'],
  [/ the job does\b/g, ' the task does'],
  [/ (the|its own) job\b/g, ' $1 framework'],
  [/ (one|this|the) instance\b/g, ' $1 task'],
  [/\(one instance\b/g, '(one task'],
  // Mezzo derives these constraints: from a REQUEST's `agent_id`, and from the pool of an assumed task.
  [/ breaks the constraint on hostname/g, ' is not the requested one'],
  [/ break the constraint on hostname/g, ' are not the requested one'],
  [/^Constraint on hostname/g, 'Not the requested node'],
  [/ breaks the constraint on mezzo\.dev\/pool/g, ' is in another pool'],
  [/ break the constraint on mezzo\.dev\/pool/g, ' are in other pools'],
] as const;

/** Rewords the reason why an instance of a job waits, for a task of a framework. */
export const inFrameworkWords = (reason: string): string =>
  PHRASES.reduce((text, [phrase, replacement]) => text.replace(phrase, replacement), reason);

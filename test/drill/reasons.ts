import type { Finding } from './drill.ts';

interface Answers {
  /** Output of `mezzo job why`. */
  readonly mezzo: string;
  /** Output of `kubectl describe`. */
  readonly kubectl: string;
}

/** The line of a text that contains the sentence. */
export const lineWith = (sentence: string, text: string): string =>
  text
    .split('\n')
    .find((line) => line.includes(sentence))
    ?.trim() ?? 'another sentence';

/** Passes if both outputs name the cause in a single line. */
export function judgeReason(
  { why, cause }: { readonly why: string; readonly cause: RegExp },
  { mezzo, kubectl }: Answers,
): Finding {
  const faults = [
    ...(cause.test(mezzo) ? [] : [`does not name the cause: ${mezzo}`]),
    ...(mezzo.includes('\n') ? ['is several lines'] : []),
    ...(kubectl.includes(mezzo) ? [] : ['kubectl describe says something else']),
  ];
  return {
    what: `a job ${why}`,
    seen: faults.length === 0 ? 'one sentence, the same in both' : faults.join('; '),
    right: 'one sentence, the same in both',
    isRight: faults.length === 0,
  };
}

import { errorMessage } from '../../../common/model/errorMessage.ts';

/** A list that could not be read, or only in part. */
export interface Unread {
  /** The resource, such as `pods` or `roles.mezzo.dev`. */
  readonly what: string;
  readonly reason: 'Forbidden' | 'NoSuchApi' | 'Expired' | 'Unavailable';
  readonly why: string;
  readonly remedy: string;
  /** The namespaces that were read nevertheless. */
  readonly readIn?: readonly string[];
}

/** The API server's refusals, by the reason that kubectl prints. */
const REFUSALS: readonly (readonly [RegExp, Pick<Unread, 'reason' | 'why' | 'remedy'>])[] = [
  [
    /^Error from server \(Forbidden\)/m,
    {
      reason: 'Forbidden',
      why: 'this account may not list them',
      remedy: 'ask for a ClusterRole with the verb list on them',
    },
  ],
  [
    /^Error from server \(NotFound\)/m,
    { reason: 'NoSuchApi', why: 'the cluster has no such API', remedy: 'install it' },
  ],
  [
    /^Error from server \((Expired|Gone)\)/m,
    {
      reason: 'Expired',
      why: 'the list expired twice before its last page',
      remedy: 'try again on a faster connection',
    },
  ],
];

/** Classifies an error of `kubectl`. Throws it again if no server answered, or the login failed. */
export function unreadOf(what: string, error: unknown): Unread {
  const { stderr = '' } = (error as { cause?: { stderr?: string } }).cause ?? {};
  const refusal = REFUSALS.find(([pattern]) => pattern.test(stderr))?.[1];
  if (refusal !== undefined) return { what, ...refusal };
  if (!/^Error from server/m.test(stderr)) throw error;
  const [why = ''] = errorMessage(error).split('\n');
  return {
    what,
    reason: 'Unavailable',
    why,
    remedy: 'check `kubectl get apiservices`, and try again',
  };
}

const MAX_NAMED = 3;

/** Joins the first few names: `a, b, c and 7 more`. */
export const fewOf = (names: readonly string[]): string =>
  names.slice(0, MAX_NAMED).join(', ') +
  (names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '');

export const describeUnread = ({ what, why, remedy, readIn }: Unread): string =>
  `could not read ${what}${readIn ? ` outside ${fewOf(readIn)}` : ''}: ${why}; ${remedy}`;

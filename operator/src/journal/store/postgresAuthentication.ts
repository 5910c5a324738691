import type { Settings } from './postgresParameters.ts';

/** A message of the server, as node-postgres names it. */
export interface ServerMessage {
  readonly name: string;
  readonly mechanisms?: readonly string[];
}

/** The method of `require_auth` that each request of a server begins. */
const METHODS: ReadonlyMap<string, string> = new Map([
  ['authenticationCleartextPassword', 'password'],
  ['authenticationMD5Password', 'md5'],
  ['authenticationSASL', 'scram-sha-256'],
]);

const ENDS: ReadonlySet<string> = new Set(['authenticationOk', 'readyForQuery']);

/**
 * Returns why the client must not go on after `message`, given `channel_binding` and `require_auth`.
 * Input: `earlier` has the names of the server's earlier messages.
 * Assumes: node-postgres verifies the server's proof in `authenticationSASLFinal`.
 * Source: PostgreSQL, `src/interfaces/libpq/fe-auth.c`, `check_expected_areq`.
 */
export function authenticationFault(
  { channel_binding, require_auth }: Settings,
  earlier: ReadonlySet<string>,
  message: ServerMessage,
): string | undefined {
  const method = ENDS.has(message.name) ? unprovenEnd(earlier) : METHODS.get(message.name);
  if (method === undefined) return undefined;
  const request =
    method === 'none'
      ? 'the server completed no authentication'
      : `the server asks for the authentication method ${method}`;
  if (channel_binding === 'require' && !message.mechanisms?.includes('SCRAM-SHA-256-PLUS'))
    return `channel_binding=require is not met: ${request}, without channel binding; check the host, and use scram-sha-256 in its pg_hba.conf`;
  if (require_auth !== undefined && !allows(require_auth, method))
    return `require_auth=${require_auth} is not met: ${request}; check the host and its pg_hba.conf`;
  return undefined;
}

/** Returns `none` if the server ends the exchange before a method is complete. */
function unprovenEnd(earlier: ReadonlySet<string>): 'none' | undefined {
  const isComplete = earlier.has('authenticationSASL')
    ? earlier.has('authenticationSASLFinal')
    : [...METHODS.keys()].some((name) => earlier.has(name));
  return isComplete ? undefined : 'none';
}

const allows = (list: string, method: string): boolean =>
  list.startsWith('!') ? !list.split(',').includes(`!${method}`) : list.split(',').includes(method);

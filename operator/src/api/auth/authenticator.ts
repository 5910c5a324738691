import type { Authenticator, AuthOutcome, CredentialCheck } from './types.ts';

export interface AuthenticatorOptions {
  readonly bearer: CredentialCheck;
  readonly basic?: CredentialCheck | undefined;
  /** Principal for callers without credentials. If absent, such callers are rejected. */
  readonly anonymousPrincipal?: string | undefined;
}

/**
 * Creates an authenticator that selects a check by the scheme of the `Authorization` header. Wrong
 * credentials never fall back to the anonymous principal. Credentials with an unsupported scheme
 * are ignored, as in Mesos, because Mesos clients may send them without being asked.
 */
export function createAuthenticator(options: AuthenticatorOptions): Authenticator {
  const accepted = options.basic === undefined ? 'a bearer token' : 'a bearer token or HTTP Basic';
  const withoutAny = (message: string): AuthOutcome =>
    options.anonymousPrincipal === undefined
      ? { kind: 'rejected', message: `${message}: send ${accepted}` }
      : {
          kind: 'principal',
          principal: {
            name: options.anonymousPrincipal,
            groups: ['system:authenticated'],
            isAnonymous: true,
          },
        };
  return {
    async authenticate(authorization): Promise<AuthOutcome> {
      if (authorization === undefined) return withoutAny('Authentication is required');
      const [scheme = '', credential = ''] = authorization.split(/ +/, 2);
      switch (scheme.toLowerCase()) {
        case 'bearer':
          return await options.bearer.check(credential);
        case 'basic':
          if (options.basic !== undefined) return await options.basic.check(credential);
          break;
        default:
      }
      return withoutAny('The authentication scheme is not supported');
    },
  };
}

import type { Principal } from '../../../../common/ports/access.ts';

export type AuthOutcome =
  | { readonly kind: 'principal'; readonly principal: Principal }
  /**
   * Missing or wrong credentials. `message` lists the accepted schemes, and never reveals why a
   * secret was wrong.
   */
  | { readonly kind: 'rejected'; readonly message: string }
  /** The API server was unreachable, so the credentials may still be valid. */
  | { readonly kind: 'unavailable'; readonly message: string };

/** Identifies a caller by its `Authorization` header. */
export interface Authenticator {
  authenticate(authorization: string | undefined): Promise<AuthOutcome>;
}

/** Checks one kind of credentials. */
export interface CredentialCheck {
  check(credential: string): Promise<AuthOutcome>;
}

import type { Principal } from '../../../../common/ports/access.ts';

export type AuthOutcome =
  | { readonly kind: 'principal'; readonly principal: Principal }
  /** Missing or wrong credentials; `message` names the accepted kinds, never the fault of a secret. */
  | { readonly kind: 'rejected'; readonly message: string }
  /** The API server could not be asked; the credentials may be valid. */
  | { readonly kind: 'unavailable'; readonly message: string };

/** Identifies a caller by its `Authorization` header. */
export interface Authenticator {
  authenticate(authorization: string | undefined): Promise<AuthOutcome>;
}

/** Checks one kind of credentials. */
export interface CredentialCheck {
  check(credential: string): Promise<AuthOutcome>;
}

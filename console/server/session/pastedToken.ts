import { SessionEnded } from '../kube/reviews.ts';

/** Patterns for text that users paste along with a token. The first group captures the token. */
const TOKEN_PATTERNS = [
  // The full output of a kubeconfig's `exec` command.
  /"token"\s*:\s*"([^"]+)"/,
  // A line of a kubeconfig, or a header.
  /^(?:(?:id-)?token:\s*|(?:Authorization:\s*)?Bearer\s+)["']?([^"']+)["']?$/i,
  /^["']([^"']+)["']$/,
];

/** Matches PEM data, either plain or base64-encoded as in a kubeconfig. */
const CERTIFICATE = /-----BEGIN|LS0tLS1CRUdJT/;

/**
 * Extracts the token from pasted text. Throws `SessionEnded` for a certificate or key, which must
 * not be forwarded.
 */
export function pastedToken(pasted: string): string {
  const text = pasted.trim();
  const token = TOKEN_PATTERNS.map((form) => form.exec(text)?.[1]).find(Boolean) ?? text;
  if (CERTIFICATE.test(token))
    throw new SessionEnded(
      'this is a certificate or its key, and the console needs a token: create one with `kubectl create token`',
    );
  return token;
}

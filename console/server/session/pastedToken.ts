import { SessionEnded } from '../kube/reviews.ts';

/** What people paste with a token, which is the first group. */
const AROUND = [
  // All that the `exec` command of a kubeconfig prints.
  /"token"\s*:\s*"([^"]+)"/,
  // A line of a kubeconfig, or a header.
  /^(?:(?:id-)?token:\s*|(?:Authorization:\s*)?Bearer\s+)["']?([^"']+)["']?$/i,
  /^["']([^"']+)["']$/,
];

/** PEM, also in base64 as a kubeconfig holds it. */
const CERTIFICATE = /-----BEGIN|LS0tLS1CRUdJT/;

/** The token in what somebody pasted. Throws `SessionEnded` for a certificate or its key, which must not be sent on. */
export function pastedToken(pasted: string): string {
  const text = pasted.trim();
  const token = AROUND.map((form) => form.exec(text)?.[1]).find(Boolean) ?? text;
  if (CERTIFICATE.test(token))
    throw new SessionEnded(
      'this is a certificate or its key, and the console needs a token: create one with `kubectl create token`',
    );
  return token;
}

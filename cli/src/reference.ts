import type { KubeObject } from './objects.ts';

/** Returns the name that `kubectl get -o name` prints: `pod/web-0`, `servicejob.mezzo.dev/web`. */
export function referenceTo({ apiVersion = '', kind, metadata }: KubeObject): string {
  const group = apiVersion.split('/').slice(0, -1);
  return `${[kind.toLowerCase(), ...group].join('.')}/${metadata.name}`;
}

const PREFIXES = {
  Agent: /^(m?agents?(\.mezzo\.dev)?|nodes?|no)\//i,
  CronJob: /^(mcron|cronjobs?)(\.mezzo\.dev)?\//i,
  Framework: /^(mfw|frameworks?)(\.mezzo\.dev)?\//i,
  Pod: /^(pods?|po)\//i,
  Stage: /^m?stages?(\.mezzo\.dev)?\//i,
} as const;

/** Removes `KIND/` from a reference to this kind. Any other text is returned unchanged. */
export const withoutKind = (kind: keyof typeof PREFIXES, reference: string): string =>
  reference.replace(PREFIXES[kind], '');

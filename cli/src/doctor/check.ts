import type { Basics, Facts, Release } from './facts.ts';

/** From the most to the least severe. Only `serious` makes the exit code 1. */
export const SEVERITIES = ['serious', 'warning', 'advice'] as const;
export type Severity = (typeof SEVERITIES)[number];

/** One place where a check has found its problem. */
export interface Case {
  readonly where: string;
  readonly detail?: string | undefined;
  /** A shell command that applies the remedy, or shows the cause. */
  readonly command?: string | undefined;
}

export interface Check<Needed extends keyof Facts = keyof Facts> {
  readonly name: string;
  readonly severity: Severity;
  readonly problem: string;
  readonly remedy: string;
  /** The check runs only if all these facts are available. */
  readonly needs: readonly Needed[];
  readonly find: (facts: Basics & Pick<Facts, Needed>) => readonly Case[];
}

/** Lets the compiler verify that a check reads only the facts that it needs. */
export const check = <Needed extends keyof Facts>(entry: Check<Needed>): Check => entry;

/** Quotes text for a POSIX shell, if it needs that. */
export const shellWord = (text: string): string =>
  /^[\w./=:,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/** Returns the command that restores the objects of a release. */
export const upgradeCommand = ({ name, namespace }: Release): string | undefined =>
  name && `helm upgrade ${name} charts/mezzo -n ${namespace} --reset-then-reuse-values`;

/** Returns the one case of a problem that concerns the whole release. */
export const inRelease = (
  { namespace }: Release,
  isFound: boolean,
  command?: string,
): readonly Case[] => (isFound ? [{ where: namespace, command }] : []);

export const countPods = ({ length }: { readonly length: number }): string =>
  `${length} ${length === 1 ? 'Pod' : 'Pods'}`;

/** Returns the command that changes fields in the spec of a cluster-wide object. */
export const patchCommand = (kind: string, name: string, spec: object): string =>
  `kubectl patch ${kind} ${shellWord(name)} --type=merge -p ${shellWord(JSON.stringify({ spec }))}`;

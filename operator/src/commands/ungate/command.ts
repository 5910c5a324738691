import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import { type Command, type FlagValues, parserOf } from '../../../../common/system/commandLine.ts';
import { integer, list, NAME, PATH, SWITCH } from '../../../../common/system/flagTypes.ts';
import type { CommandTools } from '../tools.ts';
import { isGated, podName, unboundPods, ungatePods } from './ungatePods.ts';

const FLAGS = {
  now: { type: SWITCH, help: 'Remove the gates once, whether or not an operator leads.' },
  'after-seconds': {
    type: integer(1, 604_800),
    variable: 'MEZZO_UNGATE_AFTER_SECONDS',
    help: "Keep running, and remove the gates whenever the operator's lease has not been renewed for this long.",
  },
  'release-namespace': {
    type: NAME,
    variable: 'MEZZO_UNGATE_RELEASE_NAMESPACE',
    help: 'With --after-seconds: the namespace of the operators. If none leads or finds a node, start one without its requests. Also remove the gates when this program is stopped and no operator or watchdog remains there.',
  },
  list: { type: SWITCH, help: 'Print the gated Pods, and change nothing.' },
  namespaces: {
    type: list('NAME'),
    variable: 'MEZZO_UNGATE_NAMESPACES',
    fallback: 'all',
    help: 'Namespaces of the Pods.',
  },
  kubeconfig: {
    type: PATH,
    fallback: "$KUBECONFIG, ~/.kube/config, then the Pod's ServiceAccount",
    help: 'Kubeconfig of the cluster.',
  },
} as const;

export const UNGATE_COMMAND: Command<typeof FLAGS> = {
  name: 'ungate',
  synopsis: ['--list [flags]', '--now [flags]', '--after-seconds N [flags]'],
  description:
    "Removes the gate mezzo.dev/admission from Pods, which then start without waiting for their role's share or limit.",
  flags: FLAGS,
};

export type UngateFlags = FlagValues<typeof FLAGS>;

/** `--list` and `--now` override `--after-seconds`, whose variable is set in the watchdog's Pod. */
export const parseUngateFlags = parserOf(UNGATE_COMMAND, (flags): Result<UngateFlags, string> => {
  if (flags.list || flags.now) return ok({ ...flags, afterSeconds: undefined });
  if (flags.afterSeconds !== undefined) return ok(flags);
  return refuse(
    'give --list to see the gated Pods, --now to remove their gates, or --after-seconds',
  );
});

/** Runs `--list` or `--now`. Returns the exit code: 1 if a gate could not be removed. */
export async function ungateOnce(
  tools: CommandTools,
  flags: UngateFlags,
  print: (line: string) => void,
): Promise<number> {
  const { namespaces } = flags;
  if (flags.list) {
    for await (const pods of unboundPods(tools.api, namespaces))
      for (const pod of pods.filter(isGated)) print(podName(pod));
    return 0;
  }
  const cause = 'An administrator ran "ungate --now"';
  const { ungated, failures } = await ungatePods(tools, { namespaces, cause });
  for (const failure of failures) print(`still gated: ${failure}`);
  print(`removed the gate from ${ungated} ${ungated === 1 ? 'Pod' : 'Pods'}`);
  return failures.length === 0 ? 0 : 1;
}

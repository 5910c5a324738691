import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const MAX_ANSWER_BYTES = 256 * 1024 * 1024;

/** Advice for errors that kubectl does not explain. */
const ADVICE: readonly (readonly [error: RegExp, advice: string])[] = [
  [
    /resource type "stages"|no matches for kind "Stage"/,
    'the CRD stages.mezzo.dev is not installed; upgrade Mezzo with its CRDs, or use --context to select another cluster',
  ],
  [
    /cannot \w+ resource "stages"/,
    'the platform team can bind you to the ClusterRole mezzo-system-mezzo-stage-creator',
  ],
  [
    /no matches for kind "\w*[^\w"]/,
    'a kind has only plain letters and digits; remove the other characters',
  ],
  [
    /no matches for kind "(?!(Service|Adhoc|Cron)Job")\w+[jJ][oO][bB]s?" in version "mezzo\.dev/,
    'the kind of a job is written ServiceJob, AdhocJob or CronJob',
  ],
  [
    /^(?!.*in version "mezzo\.dev).*no matches for kind "\w+" in version/s,
    'this kind is not one of Mezzo; check its apiVersion, or install its controller',
  ],
  [
    /doesn't have a resource type|no matches for kind/,
    'Mezzo is not installed on this cluster; use --context to select another one',
  ],
  [
    /was refused|connection refused|no such host|i\/o timeout|Unable to connect|no configuration has been provided/,
    '`kubectl config get-contexts` shows the cluster in use; use --context or KUBECONFIG to select another one',
  ],
  [/context was not found/, '`kubectl config get-contexts` lists all contexts'],
  [
    /pods\/portforward|cannot get resource "leases"/,
    'this command calls the operator through `kubectl port-forward`; the platform team can bind you to the Role mezzo-caller in its namespace',
  ],
  [
    /serviceaccounts\/token|serviceaccounts "[^"]*" not found/,
    'the operator needs the token of a service account: use --service-account to name an account that you may use, or set MEZZO_TOKEN to a token',
  ],
  [
    /cannot \w+ resource "(roles|quotas|pools|reservations|agents|maintenancewindows)" in API group "mezzo\.dev"/,
    'the platform team can bind you to the ClusterRole mezzo-system-mezzo-platform-viewer, and for changes to mezzo-system-mezzo-platform-editor',
  ],
  [
    /cannot (get|list) resource "\w+" in API group "mezzo\.dev"/,
    'the ClusterRole view has this permission; use -n to choose a namespace in which you have it',
  ],
  [
    /cannot \w+ resource "[\w/]+" in API group "mezzo\.dev"/,
    'the ClusterRole edit has this permission; use -n to choose a namespace in which you have it',
  ],
  [/must be logged in|Unauthorized/, 'log in to the cluster again'],
];

/**
 * Runs kubectl, which handles kubeconfigs, contexts and logins, and returns its output.
 * Errors: kubectl's message, followed by advice.
 */
export async function kubectl(args: readonly string[], input?: string): Promise<string> {
  try {
    const running = promisify(execFile)('kubectl', args, { maxBuffer: MAX_ANSWER_BYTES });
    // kubectl may end before it has read all input; it reports the reason itself.
    running.child.stdin?.on('error', () => undefined).end(input);
    return (await running).stdout;
  } catch (error) {
    throw new Error(explain(error), { cause: error });
  }
}

/** Returns kubectl's error message, followed by advice if there is any. */
export function explain(error: unknown): string {
  const { code, stderr } = error as { readonly code?: unknown; readonly stderr?: string };
  if (code === 'ENOENT')
    return 'kubectl is not on the PATH; install it: https://kubernetes.io/docs/tasks/tools';
  const said = lastSentences(stderr ?? '') || String(error);
  const advice = ADVICE.find(([pattern]) => pattern.test(said))?.[1];
  return advice === undefined ? said : `${said}\n${advice}`;
}

/** kubectl's advice names a flag that this command does not have. */
const UNKNOWN_FLAG = /; if you choose to ignore these errors.*/g;

/**
 * Returns kubectl's message without the preceding client-go log lines, such as
 * `E1223 10:00:00.000000 …`.
 */
function lastSentences(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => !/^[EWI]\d{4} /.test(line));
  return lines
    .join('\n')
    .trim()
    .replace(/^(error|Error from server \(\w+\)): /, '')
    .replace(UNKNOWN_FLAG, '');
}

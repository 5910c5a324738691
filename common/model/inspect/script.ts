/** The result of a command in a container. */
export interface ExecResult {
  readonly output: Uint8Array;
  /** Undefined after exit code 0. Otherwise the standard error, or why the command did not run. */
  readonly failure?: string | undefined;
}

/** Runs a command in one container with the user's permissions, and collects its output. */
export type Exec = (command: readonly string[]) => Promise<ExecResult>;

/** An `Exec` fails beyond this output. No script writes so much, but an image can replace `sh`. */
export const MAX_OUTPUT_BYTES = 9 * 2 ** 20;

/** A container could not be inspected. The message is for the user. */
export class InspectionError extends Error {}

/** Kubernetes can lose the end of the output and still report success, so each script marks it. */
const END = '/end of output/';
const ATTEMPTS = 3;
const MAX_FAILURE_CHARS = 500;

const PRELUDE = `export LC_ALL=C
need() { for tool; do command -v "$tool" >/dev/null || { echo "lacks:$tool" >&2; exit 1; }; done; }`;

const USE_DEBUG = 'kubectl debug can add a container with tools';

function explain(failure: string): string {
  const [, tool] = /^lacks:(\w+)$/m.exec(failure) ?? [];
  if (tool !== undefined) return `the container's image has no program ${tool}; ${USE_DEBUG}`;
  if (/executable file .*not found/.test(failure))
    return `the container's image has no shell (sh); ${USE_DEBUG}`;
  if (/cannot \w+ resource "pods\/exec"/.test(failure))
    return 'you may not: create pods/exec in this namespace; the ClusterRole edit has this permission';
  if (/completed pod|container not found|CONTAINER_EXITED|pods "[^"]+" not found/.test(failure))
    return 'the container does not run, so it cannot be read; keep results on a volume';
  return failure.trim().slice(0, MAX_FAILURE_CHARS);
}

/**
 * Runs a shell script that only reads, and returns its whole output. `args` reach it as `$1` and so
 * on, never as part of its text. Errors: `InspectionError`.
 */
export async function runScript(
  exec: Exec,
  script: string,
  args: readonly string[],
): Promise<Uint8Array> {
  const command = ['sh', '-c', `${PRELUDE}\n${script}\nprintf '${END}'`, 'mezzo', ...args];
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const { output, failure } = await exec(command);
    if (failure !== undefined) throw new InspectionError(explain(failure));
    if (byteString(output.subarray(-END.length)) === END) return output.subarray(0, -END.length);
  }
  throw new InspectionError(`the container's answer was cut off ${ATTEMPTS} times; try again`);
}

const BYTES_PER_CALL = 8192;

/** Returns one character for each byte, so that patterns can match bytes that are not UTF-8. */
export function byteString(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += BYTES_PER_CALL)
    text += String.fromCharCode(...bytes.subarray(at, at + BYTES_PER_CALL));
  return text;
}

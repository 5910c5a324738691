import { spawn } from 'node:child_process';
import { isatty } from 'node:tty';
import type { User } from '@kubernetes/client-node/dist/config_types.js';
import { errorMessage } from '../model/errorMessage.ts';

/** The `users[].user.exec` section of a kubeconfig. */
export interface ExecPlugin {
  readonly apiVersion?: string;
  command?: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
  readonly interactiveMode?: 'Never' | 'IfAvailable' | 'Always';
  readonly provideClusterInfo?: boolean;
  readonly installHint?: string;
}

/** The user's terminal, on which a plug-in shows a device code or asks for a password. */
export interface Terminal {
  readonly hasInput: () => boolean;
  readonly show: (text: string) => void;
}

const OWN_TERMINAL: Terminal = {
  hasInput: () => isatty(0),
  show: (text) => void process.stderr.write(text),
};
/** The timeout of a plug-in that has written a message, and so may be waiting for the user. */
const LOGIN_TIMEOUT_MS = 300_000;
const MAX_OUTPUT_LENGTH = 1024 * 1024;
const MAX_ERROR_LENGTH = 2_048;

interface ExecStatus {
  readonly token?: string;
  readonly clientCertificateData?: string;
  readonly clientKeyData?: string;
  readonly expirationTimestamp?: string;
}

/**
 * Runs exec plug-ins and caches their credentials until they expire. client-node's `ExecAuth` has
 * no timeout and does not set KUBERNETES_EXEC_INFO. Source: client-go credential plugins.
 */
export class ExecPlugins {
  readonly #cache = new Map<string, ExecStatus>();
  readonly #timeoutMs: number;
  readonly #terminal: Terminal;

  constructor(timeoutMs = 30_000, terminal = OWN_TERMINAL) {
    this.#terminal = terminal;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Returns the credentials from the user's plug-in, or an empty object if the user has no plug-in.
   */
  async statusFor(user: User, cluster?: object): Promise<ExecStatus> {
    const provider = user.authProvider as { config?: { exec?: ExecPlugin } } | undefined;
    const plugin = (user.exec as ExecPlugin | undefined) ?? provider?.config?.exec;
    if (!plugin) return {};
    const cached = this.#cache.get(user.name);
    if (cached !== undefined && isValid(cached)) return cached;
    const status = await this.#run(plugin, cluster)
      .then(parseStatus)
      .catch((cause: unknown) => {
        // The message leaves out the arguments, which may contain a secret.
        throw new Error(`the exec plug-in ${plugin.command} ${errorMessage(cause)}`);
      });
    this.#cache.set(user.name, status);
    return status;
  }

  async #run(plugin: ExecPlugin, cluster: object | undefined): Promise<string> {
    const { apiVersion, interactiveMode, provideClusterInfo, env: variables } = plugin;
    const interactive = interactiveMode !== 'Never' && this.#terminal.hasInput();
    const spec = { interactive, ...(provideClusterInfo === true && { cluster }) };
    const env = {
      ...process.env,
      ...Object.fromEntries((variables ?? []).map(({ name, value }) => [name, value])),
      KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
    };
    const stdin = interactive ? 'inherit' : 'ignore';
    const child = spawn(plugin.command ?? '', plugin.args ?? [], {
      env,
      stdio: [stdin, 'pipe', 'pipe'],
    });
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const fail = (reason: string): void => reject(new Error(reason));
    const failAfter = (ms: number) => setTimeout(fail, ms, `did not finish within ${ms} ms`);
    const timers = [failAfter(this.#timeoutMs), failAfter(LOGIN_TIMEOUT_MS)];
    let [output, errors] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (output.length > MAX_OUTPUT_LENGTH) fail('printed more than 1 MiB');
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      clearTimeout(timers[0]);
      errors = (errors + text).slice(-MAX_ERROR_LENGTH);
      this.#terminal.show(text);
    });
    child.on('error', ({ code }: NodeJS.ErrnoException) =>
      fail(`failed: ${code}; ${plugin.installHint?.trim() ?? 'check that it is installed'}`),
    );
    child.on('close', (code, signal) =>
      code === 0 ? resolve(output) : fail(`failed: ${errors.trim() || (code ?? signal)}`),
    );
    return await promise.finally(() => {
      for (const timer of timers) clearTimeout(timer);
      if (child.pid !== undefined) child.kill('SIGKILL');
      child.stdout.destroy();
      child.stderr.destroy();
    });
  }
}

/** The parser's own message would quote the output, which may contain a token. */
function parseStatus(output: string): ExecStatus {
  try {
    return (JSON.parse(output) as { status?: ExecStatus }).status ?? {};
  } catch {
    throw new Error('did not print an ExecCredential as JSON');
  }
}

const isValid = ({ expirationTimestamp }: ExecStatus): boolean =>
  !expirationTimestamp || Date.parse(expirationTimestamp) > Date.now();

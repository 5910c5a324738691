import { execFile } from 'node:child_process';
import type { User } from '@kubernetes/client-node/dist/config_types.js';

/** The `users[].user.exec` section of a kubeconfig. */
export interface ExecPlugin {
  readonly apiVersion?: string;
  command?: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
}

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

  constructor(timeoutMs = 30_000) {
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Returns the credentials from the user's plug-in, or an empty object if the user has no plug-in.
   */
  async statusFor(user: User): Promise<ExecStatus> {
    const provider = user.authProvider as { config?: { exec?: ExecPlugin } } | undefined;
    const plugin = (user.exec as ExecPlugin | undefined) ?? provider?.config?.exec;
    if (!plugin) return {};
    const cached = this.#cache.get(user.name);
    if (cached !== undefined && isValid(cached)) return cached;
    const { status = {} } = JSON.parse(await this.#run(plugin)) as { status?: ExecStatus };
    this.#cache.set(user.name, status);
    return status;
  }

  #run({ apiVersion, command = '', args, env: variables }: ExecPlugin): Promise<string> {
    const timeout = this.#timeoutMs;
    const info = { apiVersion, kind: 'ExecCredential', spec: { interactive: false } };
    const env = {
      ...process.env,
      ...Object.fromEntries((variables ?? []).map(({ name, value }) => [name, value])),
      KUBERNETES_EXEC_INFO: JSON.stringify(info),
    };
    return new Promise((resolve, reject) => {
      execFile(command, args, { env, timeout, killSignal: 'SIGKILL' }, (error, stdout, stderr) => {
        if (error === null) return resolve(stdout);
        // Node's own message quotes the arguments, which may contain a secret.
        const reason = error.killed
          ? `did not finish within ${timeout} ms`
          : `failed: ${stderr.trim() || (error.code ?? error.signal)}`;
        return reject(new Error(`the exec plug-in ${command} ${reason}`));
      });
    });
  }
}

const isValid = ({ expirationTimestamp }: ExecStatus): boolean =>
  !expirationTimestamp || Date.parse(expirationTimestamp) > Date.now();

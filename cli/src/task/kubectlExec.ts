import { execFile } from 'node:child_process';
import { type Exec, MAX_OUTPUT_BYTES } from '../../../common/model/inspect/script.ts';
import type { Cluster } from '../cluster.ts';
import { explain } from '../kubectl.ts';

interface Target {
  readonly pod: string;
  readonly container: string;
  readonly timeoutSeconds: number;
}

/** Runs commands in a container through `kubectl exec`, and keeps their output as bytes. */
export function kubectlExec(cluster: Cluster, { pod, container, timeoutSeconds }: Target): Exec {
  const args = cluster.argsOf('exec', pod, `--container=${container}`);
  const limits = { maxBuffer: MAX_OUTPUT_BYTES, timeout: timeoutSeconds * 1000 };
  return (command) =>
    new Promise((resolve) => {
      const options = { ...limits, encoding: 'buffer' } as const;
      execFile('kubectl', [...args, '--', ...command], options, (error, output, errors) => {
        const stderr = error?.killed
          ? `the container did not answer within ${timeoutSeconds} seconds`
          : errors.toString() || `kubectl exec ended with ${error?.code ?? error?.signal}`;
        resolve({ output, failure: error ? explain({ code: error.code, stderr }) : undefined });
      });
    });
}

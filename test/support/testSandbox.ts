import { parseManifest } from '../../common/manifests/parseManifest.ts';
import type { SandboxTask } from '../../sandbox/controlCalls.ts';
import { manifestOf } from '../../sandbox/manifests.ts';
import { type Sandbox, startSandbox } from '../../sandbox/sandbox.ts';
import { judgedLog } from './failures/judgedLog.ts';
import { createLooseClock } from './looseClock.ts';

export interface TestSandbox extends Sandbox {
  /** Sends a call such as `POST end?name=a`. Rejects with the status and message of an error. */
  call<T = readonly SandboxTask[]>(
    call: string,
    body?: string | Uint8Array<ArrayBuffer>,
  ): Promise<T>;
}

/** Starts `mezzo sandbox` in this process, on a free port. An error in its log fails the test. */
export async function startTestSandbox({
  nodes = 3,
  manifests = [],
}: {
  readonly nodes?: number;
  readonly manifests?: readonly string[];
} = {}): Promise<TestSandbox> {
  const clock = createLooseClock();
  const sandbox = await startSandbox({
    clock,
    log: judgedLog(clock),
    port: 0,
    nodes,
    manifests: manifests.map((text) => manifestOf(parseManifest(text, 'manifest', { warn() {} }))),
  });
  return {
    ...sandbox,
    async call<T>(call: string, body?: string | Uint8Array<ArrayBuffer>) {
      const [method = '', path] = call.split(' ');
      const response = await fetch(`${sandbox.url}/sandbox/${path}`, {
        method,
        body: body ?? null,
      });
      const answer = (await response.json()) as T & { readonly message?: string };
      if (!response.ok) throw new Error(`${response.status} ${answer.message}`);
      return answer;
    },
  };
}

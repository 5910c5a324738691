import type { ManagedProcess } from './managedProcess.ts';
import { waitForStart } from './waitForStart.ts';

const RESPONSE_TIMEOUT_MS = 10_000;

/** Waits until the readiness URL of a newly started program returns a success status. */
export async function httpReady(what: string, url: string, child: ManagedProcess): Promise<void> {
  const ready = async (): Promise<true> => {
    const response = await fetch(url, { signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
    if (response.ok) return true;
    const text = (await response.text()).slice(0, 500);
    throw new Error(`${new URL(url).pathname} answered ${response.status}: ${text}`);
  };
  await waitForStart(`${what} to be ready`, ready, { processes: [child] });
}

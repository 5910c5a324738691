import { get } from 'node:http';

export interface Callers {
  /**
   * Stops calling, and returns how often each response was received. Failed calls are counted by
   * error.
   */
  stop(): Promise<ReadonlyMap<string, number>>;
}

const SIDE_BY_SIDE = 5;
/**
 * Pause between calls. Together the callers make about 100 calls per second, which is the maximum
 * for two tasks with 50m CPU each.
 */
const PAUSE_MS = 40;

/** Calls a URL repeatedly, with a new connection each time, as the clients of a proxy do. */
export function startCallers(url: string): Callers {
  const answers = new Map<string, number>();
  const over = new AbortController();
  const callers = Array.from({ length: SIDE_BY_SIDE }, async () => {
    while (!over.signal.aborted) {
      const answer = await callOnce(url);
      answers.set(answer, (answers.get(answer) ?? 0) + 1);
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  });
  return {
    async stop() {
      over.abort();
      await Promise.all(callers);
      return answers;
    },
  };
}

function callOnce(url: string): Promise<string> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, timeout: 30_000 }, (response) => {
      let text = '';
      response.on('data', (data: Buffer) => {
        text += data.toString();
      });
      response.on('end', () => resolve(`${response.statusCode} ${text.trim()}`));
      response.on('error', (error) => resolve(error.message));
    });
    request.on('timeout', () => request.destroy(new Error('no answer within 30 s')));
    request.on('error', (error) => resolve(error.message));
  });
}

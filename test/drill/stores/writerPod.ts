import type { Kubectl } from '../../../local-cluster/kubectl.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { WRITER_CLASSES } from './storeImage.ts';
import type { Store } from './stores.ts';

const NAME = 'writer';
const PATIENCE = { timeoutMs: 10 * 60_000, pollMs: 2_000 };

/** The last line of Writer.java. */
export interface WriterResult {
  readonly acknowledged: number;
  /** Acknowledged records that were read back with the right value. */
  readonly read: number;
  /** How often a batch was not acknowledged, and was written again. */
  readonly repeated: number;
  readonly maxWaitMs: number;
}

/** A Pod that writes records to the store. It is no task, so Mezzo never stops it. */
export class WriterPod {
  readonly #kubectl: Kubectl;

  private constructor(kubectl: Kubectl) {
    this.#kubectl = kubectl;
  }

  /** Resolves when the store has acknowledged the first records. */
  static async start(cluster: TestCluster, store: Store): Promise<WriterPod> {
    const classes = `${WRITER_CLASSES}:${store.libraries}/*`;
    const flags = ['-Xmx128m', '-Dsun.net.inetaddr.ttl=2', '-cp', classes];
    const containers = [
      { name: NAME, image: store.image, command: ['java', ...flags, store.writer] },
    ];
    const spec = { restartPolicy: 'Never', containers };
    await cluster.apply(
      JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: NAME }, spec }),
    );
    const writer = new WriterPod(cluster.kubectl);
    await writer.untilAcknowledged(1);
    return writer;
  }

  /** Returns the number of records that the store has acknowledged so far. */
  async acknowledged(): Promise<number> {
    return Number((await this.#last('acknowledged')) ?? 0);
  }

  async untilAcknowledged(count: number): Promise<void> {
    const check = async () => (await this.acknowledged()) >= count || undefined;
    await waitFor(`${count} acknowledged records`, check, PATIENCE);
  }

  /** Ends the writing, and waits until the records have been read back. */
  async readBack(): Promise<WriterResult> {
    await this.#kubectl(['exec', NAME, '--', 'touch', '/tmp/stop']);
    const result = await waitFor('the records to be read', () => this.#last('result'), PATIENCE);
    return JSON.parse(result) as WriterResult;
  }

  /** Returns the rest of the last line of the log that starts with `word`. */
  async #last(word: string): Promise<string | undefined> {
    const lines = (await this.#kubectl(['logs', NAME])).split('\n');
    return lines.findLast((line) => line.startsWith(`${word} `))?.slice(word.length + 1);
  }
}

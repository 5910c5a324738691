import { afterEach, expect, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { writeChange } from './writeChange.ts';

const realFetch = globalThis.fetch;
afterEach(() => {
  globalThis.fetch = realFetch;
});

const job = (resourceVersion: string, generation = 1) => ({
  spec: { priority: generation },
  metadata: { name: 'web', namespace: 'shop', generation, resourceVersion },
});

const WISH = { path: 'web', to: { spec: { priority: 9 } }, seen: job('1') };

/**
 * A fake API server that updates the object's status right after each of the first `statuses`
 * reads.
 */
function busyServer(generation = 1, statuses = 1): string[] {
  const versions: string[] = [];
  let version = 1;
  const answer = (status: number, body: object): Response => Response.json(body, { status });
  globalThis.fetch = async (_input, init) => {
    if (init?.method !== 'PATCH') {
      const read = answer(200, job(String(version), version === 1 ? 1 : generation));
      version = Math.min(version + 1, statuses + 1);
      return read;
    }
    const { metadata } = JSON.parse(init.body as string) as KubeObject;
    versions.push(metadata.resourceVersion ?? '');
    return metadata.resourceVersion === String(statuses + 1)
      ? answer(200, job(String(statuses + 2), 2))
      : answer(409, { message: 'the object has been modified' });
  };
  return versions;
}

test("retries an edit that conflicts with the operator's status writes", async () => {
  const versions = busyServer(1, 4);
  await writeChange(WISH);
  expect(versions).toEqual(['1', '2', '3', '4', '5']);
});

test('gives up with an explanation when the status keeps changing', async () => {
  busyServer(1, 1_000);
  const written = writeChange(WISH);
  await expect(written).rejects.toThrow('the status of this object changes faster');
});

test('does not overwrite a concurrent change to the same field', async () => {
  const versions = busyServer(2);
  const written = writeChange(WISH);
  await expect(written).rejects.toThrow('somebody else has changed spec.priority');
  expect(versions).toEqual(['1']);
});

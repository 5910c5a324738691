import { afterAll, describe, jest } from '@jest/globals';

/** The test files of each part. jest.config.mjs sets this global. */
declare const PARTS: readonly (readonly string[])[];

const STATE = Object.getOwnPropertySymbols(globalThis).find(
  ({ description }) => description === 'JEST_STATE_SYMBOL',
);
if (STATE === undefined) throw new Error('this Jest keeps its state elsewhere; adapt runPart.ts');

/** Where Jest puts the tests and hooks that are being declared. */
const runner = Reflect.get(globalThis, STATE) as { currentDescribeBlock: unknown };

/**
 * Runs several test files in one Jest environment. Jest reloads all modules for each test file,
 * which takes longer than most tests. To run a single file: jest --selectProjects unit PATH
 */
export async function runPart(part: number): Promise<void> {
  const root = runner.currentDescribeBlock;
  for (const path of PARTS[part - 1] ?? []) {
    // Each file gets a block of its own, so that its hooks apply only to its own tests. The body of
    // `describe` cannot wait for an import, so the block is entered again.
    let block: unknown;
    describe(`${path}:`, () => {
      block = runner.currentDescribeBlock;
    });
    runner.currentDescribeBlock = block;
    await import(`../../${path}`);
    afterAll(() => void jest.restoreAllMocks());
    runner.currentDescribeBlock = root;
  }
}

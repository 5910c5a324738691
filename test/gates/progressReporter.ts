import { relative } from 'node:path';

/**
 * A copy of the few Jest types used here, because the package that defines them is not a
 * dependency.
 */
interface TestFile {
  readonly path: string;
}
interface EndedTest {
  readonly status: string;
  readonly fullName: string;
  readonly duration?: number | null;
}

/**
 * Prints each test's result as soon as it ends. Real-cluster files take minutes, and Jest prints
 * nothing until a file ends.
 */
// oxlint-disable-next-line import/no-default-export -- jest reads reporters so
export default class ProgressReporter {
  onTestCaseResult({ path }: TestFile, { status, duration, fullName }: EndedTest): void {
    const mark = status === 'passed' ? '✓' : status === 'failed' ? '✗' : '○';
    const seconds = Math.round((duration ?? 0) / 1000);
    process.stderr.write(`  ${mark} ${seconds} s  ${relative(process.cwd(), path)}: ${fullName}\n`);
  }
}

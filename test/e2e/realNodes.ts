import { describe } from '@jest/globals';

/** The reason why tests with real nodes cannot run here, or undefined if they can run. */
export const NO_REAL_NODES: string | undefined =
  process.platform === 'linux' && process.getuid?.() === 0
    ? undefined
    : 'real nodes need Linux and root';

/**
 * Defines a suite that needs real kubelets. Where kubelets cannot run, the suite is skipped and the
 * reason is shown.
 */
export function realNodesSuite(name: string, body: () => void): void {
  if (NO_REAL_NODES === undefined) describe(name, body);
  else describe.skip(`${name} (${NO_REAL_NODES})`, body);
}

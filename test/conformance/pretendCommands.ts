import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { PodStep } from '../support/kubelets/kubelets.ts';

/**
 * Simulated steps of the suite's commands, for nodes that run no processes. Each command is
 * identified by a substring.
 */
const STEPS: readonly (readonly [piece: string, steps: readonly PodStep[]])[] = [
  ['exit 0', [{ afterMs: 100, exitCode: 0 }]],
  ['exit 3', [{ afterMs: 100, exitCode: 3 }]],
  ['= 42', [{ afterMs: 100, exitCode: 0 }]],
  ['x=$x$x', [{ afterMs: 100, exitCode: 137, reason: 'OOMKilled' }]],
  [
    'rm well',
    // Kubernetes timestamps have one-second resolution, and a busy machine must observe each step.
    [
      { afterMs: 1_200, ready: true },
      { afterMs: 9_000, ready: false },
      { afterMs: 12_000, exitCode: 137 },
    ],
  ],
];

export function pretendedSteps({ spec }: Pod): readonly PodStep[] {
  if (spec.activeDeadlineSeconds !== undefined) {
    const afterMs = spec.activeDeadlineSeconds * 1_000;
    return [{ afterMs, exitCode: 143, podReason: 'DeadlineExceeded' }];
  }
  const text = spec.containers.flatMap((container) => [
    ...(container.command ?? []),
    ...(container.args ?? []),
  ]);
  return STEPS.find(([piece]) => text.some((part) => part.includes(piece)))?.[1] ?? [];
}

import { ROLES } from '../../common/schema/mezzoKinds.ts';
import { startWholeOperator } from '../support/wholeOperator.ts';
import { pretendedSteps } from './pretendCommands.ts';
import type { SuiteOptions } from './runSuite.ts';

const NODES = 16;

/** Starts a conforming server for the tests of the suite itself. */
export async function startRightServer(): Promise<{
  readonly suite: Omit<SuiteOptions, 'rules'>;
  readonly hosts: readonly string[];
  stop(): Promise<void>;
}> {
  const right = await startWholeOperator({ nodes: NODES, stepsOf: pretendedSteps });
  const roles = ['*', 'conformance/a', 'conformance/b'] as const;
  for (const path of ['conformance', roles[1], roles[2]])
    right.make(ROLES, path.replace('/', '-'), { path });
  return {
    suite: {
      target: { url: new URL(right.url), authorization: 'Bearer alice', patience: 3 },
      roles,
      agentsPretend: false,
      cleansUp: false,
    },
    hosts: Array.from({ length: NODES }, (_, index) => `node-${index + 1}`),
    stop: () => right.stop(),
  };
}

import { act } from '../events.ts';
import { Run } from '../run.ts';

export async function playFreshLeader(run: Run): Promise<void> {
  await run.rest();
  act(run, { kind: 'killOperator' });
  await run.rest();
}

export async function playPlenty(run: Run): Promise<void> {
  act(run, { kind: 'openNodes' });
  await run.rest();
}

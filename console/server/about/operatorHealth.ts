import {
  OperatorAway,
  type OperatorClient,
  OperatorRefusal,
} from '../../../common/http/operatorClient.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { HEALTH_PATH, type OperatorHealth } from '../../../common/schema/http/operatorHealth.ts';
import { SharedReads } from '../activity/sharedReads.ts';

export type ReadHealth = () => Promise<OperatorHealth | undefined>;

interface Sources {
  readonly operator: Pick<OperatorClient, 'text'>;
  readonly clock: Clock;
}

/**
 * Returns a function that reads the leader's health. The result is cached for ten seconds and
 * shared by all pages. It is undefined if the operator is slow to respond or too old to have the
 * endpoint.
 */
export function healthReader({ operator, clock }: Sources): ReadHealth {
  const reads = new SharedReads<OperatorHealth | undefined>(clock, 1);
  const ask = async (): Promise<OperatorHealth | undefined> => {
    try {
      return JSON.parse(await operator.text(HEALTH_PATH)) as OperatorHealth;
    } catch (error) {
      if (error instanceof OperatorAway || error instanceof OperatorRefusal) return undefined;
      throw error;
    }
  };
  return () => reads.readSoon('', ask);
}

import { SchedulerClient, shellTask, take } from '../../../client/index.ts';

const TASK = { cpus: 2, mem: 6_144 };

export interface OperatorAddress {
  readonly url: string;
  /** Aborts when the operator stops. */
  readonly stopped: AbortSignal;
}

/**
 * Starts a Mesos framework in the namespace `data`. The framework launches its tasks, then declines
 * further offers. It requests two more tasks, which fit on no agent.
 */
export async function startFramework(
  { url, stopped }: OperatorAddress,
  name: string,
  tasks: number,
): Promise<SchedulerClient> {
  const running = Promise.withResolvers<void>();
  let launched = 0;
  const client: SchedulerClient = new SchedulerClient({
    url,
    credentials: { kind: 'bearer', token: `system:serviceaccount:data:${name}` },
    framework: {
      name,
      user: 'nobody',
      roles: ['data/lake'],
      capabilities: [{ type: 'MULTI_ROLE' }],
      failover_timeout: 86_400,
      webui_url: `https://${name}.example.com`,
    },
    handlers: {
      async onOffers(offers) {
        const unused = [];
        for (const offer of offers) {
          const resources = launched < tasks ? take(TASK, offer.resources ?? [])?.taken : undefined;
          if (resources === undefined) {
            // Leave one offer unanswered, so that the pages have an offer to show.
            if (offer.hostname !== 'node-00') unused.push(offer);
            continue;
          }
          launched += 1;
          const task = shellTask({ id: `${name}-${launched}`, offer, resources, command: name });
          await client.launch([offer], [task], { refuse_seconds: 0 });
        }
        if (unused.length > 0) await client.decline(unused, { refuse_seconds: 600 });
        if (launched === tasks) running.resolve();
      },
    },
  });
  stopped.addEventListener('abort', () => client.stop());
  await Promise.race([running.promise, client.run()]);
  const resources = [{ name: 'cpus', type: 'SCALAR', scalar: { value: 512 } } as const];
  await client.request([{ resources }, { resources }]);
  return client;
}

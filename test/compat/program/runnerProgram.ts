import {
  type Agent,
  type Codec,
  type Offer,
  type OfferConstraints,
  type ResourceRequest,
  SchedulerClient,
  scalar,
  TaskRunner,
  type TaskRunnerOptions,
  type TaskSpec,
  type TaskUpdate,
  takeRevocable,
} from 'mezzo/client';

// Two frameworks as their author wrote them against `mezzo/client` of release 11a7ca72d, with all that it added. Like
// program.ts, this file is never changed. They need the role `eng` and the agents node-1 and node-2.

export interface RunnerProgramOptions {
  readonly url: string;
  readonly codec: Codec;
}

const CREDENTIALS = { kind: 'bearer', token: () => Promise.resolve('alice') } as const;

const only = (hostname: string): OfferConstraints => ({
  role_constraints: {
    eng: {
      groups: [
        {
          attribute_constraints: [
            {
              selector: { pseudoattribute_type: 'HOSTNAME' },
              predicate: { text_equals: { value: hostname } },
            },
            { selector: { pseudoattribute_type: 'HOSTNAME' }, predicate: { exists: {} } },
            {
              selector: { pseudoattribute_type: 'HOSTNAME' },
              predicate: { text_matches: { regex: 'node-.*' } },
            },
            { selector: { attribute_name: 'broken' }, predicate: { not_exists: {} } },
            {
              selector: { pseudoattribute_type: 'ZONE' },
              predicate: { text_not_equals: { value: 'far' } },
            },
            {
              selector: { pseudoattribute_type: 'REGION' },
              predicate: { text_not_matches: { regex: 'far.*' } },
            },
          ],
        },
      ],
    },
  },
});

const TASK: TaskSpec = {
  resources: { cpus: 0.5, mem: 64 },
  revocable: {},
  command: 'sleep 1000',
  image: 'busybox:1',
  environment: { WHO: 'world' },
  agent: 'node-2',
  where: ({ id, hostname, attributes }: Agent) => id === hostname && !('broken' in attributes),
  attempt: 3,
  info: { max_completion_time: { nanoseconds: 3.6e12 } },
};

/** Waits for ever, because no offer is that large. */
const NEVER: TaskSpec = { resources: { cpus: 1_000, mem: 64 }, template: 'large' };

/** Runs one task until it cancels it. Returns what it did. */
export async function runTasks({ url, codec }: RunnerProgramOptions): Promise<readonly string[]> {
  const log: string[] = [];
  const offered = new Set<string>();
  const options: TaskRunnerOptions = {
    url,
    codec,
    credentials: CREDENTIALS,
    framework: { name: 'runner', role: 'eng', principal: 'alice', failover_timeout: 60 },
    offerConstraints: only('node-2'),
    onSubscribed() {
      log.push(`subscribed: ${runner.isSubscribed}, with ${runner.size} tasks`);
      runner.cancel('never');
    },
    onOffer: ({ hostname }) => offered.add(hostname),
    onLaunch: (ids, { id }) => log.push(`launched ${ids.join()} on ${id}`),
    onUpdate({ id, state }: TaskUpdate) {
      if (state === 'TASK_RUNNING') runner.cancel(id);
    },
    async onEnd({ id, attempt, state }) {
      log.push(`attempt ${attempt} of ${id} is ${state}`);
      await runner.teardown();
    },
    onInverseOffers: (offers) => void log.push(`${offers.length} inverse offers`),
    onDisconnected: () => undefined,
    onFault: (error) => void log.push(`fault: ${String(error)}`),
  };
  const runner = new TaskRunner(options);
  runner.want('one', TASK);
  runner.want('never', NEVER);
  await runner.run().finally(() => runner.stop());
  return [...log, `it was offered ${[...offered].join()}`];
}

/** States its demand, and moves its offers from one agent to the other. Returns what it did. */
export async function askForOffers({
  url,
  codec,
}: RunnerProgramOptions): Promise<readonly string[]> {
  const log: string[] = [];
  const framework = { user: 'nobody', name: 'asker', role: 'eng', principal: 'alice' };
  const demand: ResourceRequest = { agent_id: { value: 'node-1' }, resources: [scalar('cpus', 1)] };
  async function onOffer(offer: Offer): Promise<void> {
    const lent = takeRevocable({ cpus: 1 }, offer.resources ?? []);
    log.push(`${offer.hostname} lends ${lent?.taken.length ?? 'nothing'}`);
    if (log.length > 1) return await client.teardown();
    await client.decline([offer], { refuse_seconds: 60 });
    await client.request([]);
    await client.updateFramework(framework, [], only('node-2'));
  }
  const client = new SchedulerClient({
    url,
    codec,
    credentials: CREDENTIALS,
    framework,
    suppressedRoles: ['eng'],
    resubscribesSuppressed: true,
    offerConstraints: only('node-1'),
    handlers: {
      async onSubscribed() {
        await client.request([demand]);
        await client.revive(['eng']);
      },
      async onOffers(offers) {
        for (const offer of offers) await onOffer(offer);
      },
      onFault: (error) => void log.push(`fault: ${String(error)}`),
    },
  });
  await client.run();
  return log;
}

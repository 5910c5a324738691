import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NAMESPACES } from '../../common/schema/kubeKinds.ts';
import { MAINTENANCE_WINDOWS, STAGES } from '../../common/schema/mezzoKinds.ts';
import { runCommand } from '../compat/runCommand.ts';
import { type ServedCluster, serveStoredCluster } from '../compat/servedCluster.ts';

let cluster: ServedCluster;
beforeAll(async () => {
  cluster = await serveStoredCluster('d61e1363');
});
afterAll(() => cluster.stop());

const run = (line: string) => runCommand(cluster, line.split(' '));
const mezzo = async (line: string): Promise<string> => (await run(line)).text;

test.each([
  ['job list', /^tick +CronJob /m],
  ['job list --kind cronjob -o name', /^cronjob\.mezzo\.dev\/tick$/m],
  ['job list -l mezzo.dev/cron-job=tick --no-headers', /^(tick-\d+ .*\n?)+$/],
  ['job list -l no=such --no-headers', /^$/],
  ['job list -l no=such', /^no jobs here with the labels no=such$/],
  ['job resume tick', /^tick: is not suspended$/],
  ['job scale hello --replicas=4', /^hello: 4 instances instead of/],
  ['job list -o wide', /IMAGES +LABELS\n.*busybox/],
  ['job list -n shop', /^migrate +AdhocJob +\S+ +\S+ +- /m],
  ['job status cronjob.mezzo.dev/tick', /^CronJob tick/],
  ['job why mcron/tick', /next run/],
  ['job history tick', /^tick-\d+ /m],
  ['job history canary -n shop', /AGE +CAUSE\n.* \d+[smhd] /],
  ['task status -A', /^shop +canary +0 /m],
  ['task status tick', /tick-\d+/],
  ['task history cronjob/tick', /^tick-\d+ .* FINISHED /m],
  ['task history giant', /^no task of giant/],
  ['top -A -n default --no-headers', /^shop /m],
  ['framework list -A', / tick-tock$/m],
  ['journal list migrate -n shop', /FAILED.*CREATED/s],
  ['journal list -A --last 2 --no-headers', /^.+\n.+$/],
  ['journal list --until 300d', /^no entries match/],
])('mezzo %s prints %s', async (line, expected) => {
  expect(await mezzo(line)).toMatch(expected);
});

test.each([
  ['job run hello', 'hello is a ServiceJob, not a CronJob'],
  ['job kill tick', 'write cronjob/tick'],
  ['job scale tick 2', 'this command changes ServiceJobs'],
  ['job scale hello', "missing required argument 'instances'"],
  ['job scale hello 2 --replicas=3', 'not both'],
  ['task history helo', 'there is no job helo'],
  ['task logs hello --tail abc', '--tail abc is not a number'],
  ['journal list --since soon', 'neither a duration'],
  ['journal backup no-such-folder/a.jsonl.gz', 'there is no folder no-such-folder'],
])('mezzo %s fails with "%s"', async (line, message) => {
  await expect(run(line)).rejects.toThrow(message);
});

test('the JSON of job list has CronJobs only on request', async () => {
  const cron = expect.objectContaining({ kind: 'CronJob' });
  expect((await run('job list -o json')).data).toMatchObject({
    items: expect.not.arrayContaining([cron]),
  });
  expect((await run('job list -o json --kind all')).data).toMatchObject({
    items: expect.arrayContaining([cron]),
  });
});

test("a Pod's name selects that task, and never deletes its job", async () => {
  const [, reference = ''] = (await mezzo('task status canary -n shop -o name')).split('\n');
  for (const name of [reference, reference.replace('pod/', '')]) {
    expect(await mezzo(`task status ${name} -n shop -o name`)).toBe(reference);
    await expect(run(`job kill ${name} -n shop`)).rejects.toThrow('job');
  }
  const [ended] = /migrate-\S+/.exec(await mezzo('task history migrate -n shop -o wide')) ?? [];
  expect(await mezzo(`task history ${ended} -n shop --no-headers`)).toMatch(/^.* FAILED .*$/);
});

test("agent activate ends the console's freeze, and keeps planned maintenance", async () => {
  const spec = {
    agents: ['mezzo-node-1'],
    mode: 'Freeze',
    start: new Date(cluster.clock.nowMs()).toISOString(),
    durationSeconds: 3_600,
  };
  const names = ['freeze-mezzo-node-1-1798000000', 'planned'];
  const windows = names.map((name) => ({ metadata: { name }, spec }));
  for (const window of windows) cluster.api.create(MAINTENANCE_WINDOWS, window);
  await run('agent activate node/mezzo-node-1');
  expect(names.filter((name) => cluster.api.peek(MAINTENANCE_WINDOWS, { name }))).toEqual([
    'planned',
  ]);
});

test('job pause, resume and kill work on a CronJob', async () => {
  expect((await run('job pause tick')).data).toMatchObject({ spec: { suspend: true } });
  expect((await run('job resume tick')).data).toMatchObject({ spec: { suspend: false } });
  await run('job kill cronjob/tick');
  await expect(run('job status tick')).rejects.toThrow('there is no job tick');
});

test('a stage is listed, extended and deleted, and its base cannot be deleted before it', async () => {
  const expiresAt = new Date(cluster.clock.nowMs() + 3_600_000).toISOString();
  const specs = { shop: {}, 'stage-try': { base: 'shop', owner: 'ann', role: 'shop', expiresAt } };
  cluster.api.create(NAMESPACES, { metadata: { name: 'shop' } });
  const stages = Object.entries(specs).map(([name, spec]) => ({ metadata: { name }, spec }));
  for (const stage of stages) cluster.api.create(STAGES, stage);
  await cluster.clock.advance(2_000);
  expect(await mezzo('stage extend try --ttl 3d')).toMatch(/^stage-try expires at /);
  expect(await mezzo('stage list')).toMatch(/^stage-try +shop +ann .* in (2d23h|3d0h)/m);
  await expect(run('stage delete shop')).rejects.toThrow('shop is the base of stage-try');
  await run('stage delete try');
  expect(await mezzo('stage list')).not.toMatch(/^stage-try/m);
});

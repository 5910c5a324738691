import { setTimeout as sleep } from 'node:timers/promises';
import { between } from '../drill.ts';
import { until } from './javaProgram.ts';
import { QUIET_MS } from './lifeScenes.ts';
import type { Scene } from './stage.ts';

const HEARTBEAT_MS = 5_000;

const order: Scene = async (stage) => {
  const { relay } = stage;
  const puppet = await stage.offered();
  const hold = Promise.withResolvers<{ status: number }>();
  relay.decide = () => {
    relay.decide = () => undefined;
    return hold.promise;
  };
  puppet.send('suppress; decline; message hi; request; update http://ui; kill b; revive');
  const result = await puppet.next('revive =');
  await until(() => relay.calls.length > 1);
  stage.check('the last of 7 calls, while the first has no answer', result, 'DRIVER_RUNNING');
  hold.resolve({ status: 429 });
  await until(() => relay.count('REVIVE') > 0);
  const types = relay.calls.slice(1).map(({ type }) => type);
  stage.check(
    'their order, if the first gets 429',
    types.join(' '),
    'SUPPRESS SUPPRESS DECLINE MESSAGE REQUEST UPDATE_FRAMEWORK KILL REVIVE',
  );
  await puppet.next('status b');
  const refused = puppet.log.match(/was answered with (?!429).*/g) ?? [];
  stage.check('of these, refused by the operator', refused.join() || 'none', 'none');
};

const outage =
  (partitionAware: boolean, state: string): Scene =>
  async (stage) => {
    const { relay } = stage;
    const puppet = await stage.running({ with: { partitionAware: String(partitionAware) } });
    relay.decide = ({ type }) => (type === 'SUBSCRIBE' ? { status: 503 } : undefined);
    relay.cutStream();
    await puppet.next('disconnected');
    puppet.send('kill a; launch b; suppress');
    const what = `a launch while disconnected${partitionAware ? ', with PARTITION_AWARE' : ''}`;
    stage.check(what, await puppet.next('status b'), state);
    if (partitionAware) return;

    await until(() => relay.count('SUBSCRIBE') > 5);
    relay.decide = () => undefined;
    await puppet.next('reregistered');
    await sleep(QUIET_MS);
    const story = puppet.story('disconnected', 'reregistered', 'error');
    stage.check('callbacks over five failed subscriptions', story, 'disconnected reregistered');
    stage.check('tasks after a KILL while disconnected', await stage.runningTasks(), 'a');
    const last = relay.calls.findLast(({ type }) => type === 'SUBSCRIBE');
    stage.check('suppressed roles after reconnecting', last?.subscribe?.suppressed_roles?.[0], '*');
  };

const reviveWhileSubscribing: Scene = async (stage) => {
  const { relay } = stage;
  const hold = Promise.withResolvers<undefined>();
  relay.decide = () => hold.promise;
  const puppet = stage.puppet({ with: { constructor: 'roles' } });
  puppet.send('start');
  await until(() => relay.calls.length > 0);
  const roles = relay.calls[0]?.subscribe?.suppressed_roles;
  stage.check("the constructor's suppressed roles", roles?.[0], '*');
  await puppet.ask('revive');
  hold.resolve(undefined);
  const offered = (await puppet.next('offers')) === undefined ? 'no offers' : 'offers';
  stage.check('a REVIVE while SUBSCRIBE is under way', offered, 'offers');
};

const uncertainLaunches: Scene = async (stage) => {
  const { relay } = stage;
  const puppet = await stage.offered();
  relay.once('ACCEPT', 'loseAnswer');
  puppet.send('launch a');
  await puppet.next('status a TASK_RUNNING');
  await sleep(QUIET_MS);
  const lost = puppet.lines.filter((line) => line === 'status a TASK_LOST').length;
  const seen = `${relay.count('ACCEPT')} sent, ${lost} lost`;
  stage.check('a launch whose answer is lost', seen, '1 sent, 0 lost');
  relay.once('ACCEPT', 'loseCall');
  puppet.send('launch b');
  stage.check('a launch that is lost on its way', await puppet.next('status b'), 'TASK_LOST');
  relay.once('ACCEPT', { status: 400 });
  puppet.send('launch c');
  stage.check('a launch that gets 400', await puppet.next('status c'), 'TASK_ERROR');

  await stage.sandbox.call('POST leader');
  await puppet.next('reregistered');
  await until(() => /reregistered.*offers/s.test(puppet.lines.join('\n')));
  relay.once('ACCEPT', { status: 202 });
  puppet.send('launch d');
  await until(() => relay.count('ACCEPT') >= 4);
  await stage.sandbox.call('POST leader');
  stage.check('a launch that dies with the leader', await puppet.next('status d'), 'TASK_LOST');
};

const heartbeats: Scene = async (stage) => {
  const puppet = await stage.offered();
  stage.relay.isSilent = true;
  await puppet.next('disconnected', 8 * HEARTBEAT_MS);
  const missed = (performance.now() - stage.relay.lastEventMs) / HEARTBEAT_MS;
  stage.findings.push(between('heartbeats missed before `disconnected`', missed, 4.95, 5.9));
  stage.relay.isSilent = false;
  await puppet.next('reregistered');
  stage.check('the callback after that', puppet.story('reregistered'), 'reregistered');
};

export const CALL_SCENES = {
  heartbeats,
  order,
  outage: outage(false, 'TASK_LOST'),
  partitionAwareOutage: outage(true, 'TASK_DROPPED'),
  reviveWhileSubscribing,
  uncertainLaunches,
};

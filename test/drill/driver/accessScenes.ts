import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { until } from './javaProgram.ts';
import { Relay } from './relay.ts';
import type { Scene } from './stage.ts';

async function fileWith(text: string): Promise<string> {
  const file = join(await mkdtemp(join(tmpdir(), 'driver-')), 'file');
  await writeFile(file, text);
  return file;
}

const addresses: Scene = async (stage) => {
  const env = { MEZZO_URL: '' };
  const lost = stage.puppet({ env });
  const status = await lost.ask('start');
  const advice = /set MEZZO_URL/.exec(lost.lines.join())?.[0];
  stage.check('zk:// without MEZZO_URL', `${status}: ${advice}`, 'DRIVER_ABORTED: set MEZZO_URL');
  const plain = await stage.offered({ env, with: { master: `127.0.0.1:${stage.relay.port}` } });
  stage.check('HOST:PORT without MEZZO_URL', plain.story('registered'), 'registered');
};

const tokens: Scene = async (stage) => {
  const { relay } = stage;
  const TOKEN_FILE = await fileWith('first\n');
  const puppet = await stage.offered({
    env: { TOKEN_FILE },
    with: { principal: 'ann', constructor: 'credential' },
  });
  const [subscribe] = relay.calls;
  stage.check('with a token file and a Credential', subscribe?.authorization, 'Bearer first');
  const principal = subscribe?.subscribe?.framework_info.principal;
  stage.check('the principal beside a token', principal ?? 'left out', 'left out');
  await writeFile(TOKEN_FILE, 'second\n');
  puppet.send('revive');
  await until(() => relay.count('REVIVE') > 0);
  stage.check('after the file has changed', relay.calls.at(-1)?.authorization, 'Bearer second');
};

const basic: Scene = async (stage) => {
  stage.relay.decide = () => ({ status: 401 });
  for (const name of ['credential', 'acks,credential', 'roles,credential']) {
    const puppet = stage.puppet({ with: { constructor: name } });
    puppet.send('start');
    const error = await puppet.next('error');
    const sent = stage.relay.calls.at(-1)?.authorization;
    stage.check(`the constructor with ${name}`, sent, `Basic ${btoa('ann:s3cret')}`);
    if (name === 'credential')
      stage.check('`error` after a 401', error, 'SUBSCRIBE was refused: 401 by the relay');
  }
};

const redirects: Scene = async (stage) => {
  const authority = await createAuthority('mezzo');
  const serve = async (host: string, by = authority) =>
    new Relay(stage.sandbox.url, await issue(by, { commonName: host, hosts: [host] })).listen();
  const standby = await serve('localhost');
  // Like a Pod, each is reached by its address. Only the last has the name of the Service.
  const wrongName = await serve('127.0.0.1');
  const wrongCa = await serve('localhost', await createAuthority('another'));
  const leader = await serve('localhost');
  const puppet = stage.puppet({
    env: {
      MEZZO_URL: `https://localhost:${standby.port}`,
      MEZZO_CA_FILE: await fileWith(authority.certificate),
      TOKEN_FILE: await fileWith('secret'),
    },
  });
  const redirectTo = (to: Relay, scheme = ''): void => {
    const location = `${scheme}//127.0.0.1:${to.port}/api/v1/scheduler`;
    standby.decide = () => ({ status: 307, location });
  };
  puppet.send('on offers launch a', 'start');
  for (const [what, to, scheme] of [
    ['another host name', wrongName, ''],
    ['another CA', wrongCa, ''],
    ['no TLS', stage.relay, 'http:'],
  ] as const) {
    redirectTo(to, scheme);
    await until(() => puppet.log.includes(`:${to.port}/`) || to.calls.length > 0);
    const tried = puppet.log.includes(`:${to.port}/`) ? 'refused' : 'not refused';
    stage.check(`a 307 to ${what}`, `${tried}, ${to.calls.length} calls`, 'refused, 0 calls');
    to.close();
  }
  redirectTo(leader);
  await puppet.next('status a TASK_RUNNING');
  stage.check('tasks after a 307 with TLS', await stage.runningTasks(), 'a');
  standby.close();
  leader.close();
};

/** Behind a Service, SUBSCRIBE may reach the leader, and a later call the standby. */
const redirectedCalls: Scene = async (stage) => {
  const puppet = await stage.offered();
  const leader = await new Relay(stage.sandbox.url).listen();
  const location = `//127.0.0.1:${leader.port}/api/v1/scheduler`;
  stage.relay.decide = () => ({ status: 307, location });
  puppet.send('launch a');
  await until(() => leader.count('ACKNOWLEDGE') > 1 || puppet.log.includes('answered with'));
  stage.check('tasks after a 307 for their launch', await stage.runningTasks(), 'a');
  stage.check('later calls to the standby', stage.relay.count('ACKNOWLEDGE'), 0);
  leader.close();
};

/** For a moment after a change of leader, a standby may still name the former one. */
const outdatedRedirect: Scene = async (stage) => {
  const puppet = await stage.offered();
  const former = await new Relay(stage.sandbox.url).listen();
  stage.relay.once('ACCEPT', { status: 307, location: `//127.0.0.1:${former.port}/` });
  former.close();
  puppet.send('launch a');
  await puppet.next('status a TASK_RUNNING');
  stage.check('tasks after a 307 to a leader that is gone', await stage.runningTasks(), 'a');
};

export const ACCESS_SCENES = {
  addresses,
  tokens,
  basic,
  redirects,
  redirectedCalls,
  outdatedRedirect,
};

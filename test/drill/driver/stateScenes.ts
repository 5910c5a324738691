import { once } from 'node:events';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import { none } from '../drill.ts';
import type { JavaProgram } from './javaProgram.ts';
import type { Scene, Stage } from './stage.ts';

const MISSING = ['MesosExecutorDriver', 'Log', 'V0Mesos', 'V1Mesos', 'LevelDBState', 'LogState'];
const SET_DATA = 5;

const missingClasses: Scene = async (stage) => {
  for (const [jar, classPath] of stage.jars.classPaths) {
    const user = stage.java(['-cp', classPath, 'StateUser']);
    const unexplained = [];
    for (const name of MISSING)
      if (!(await user.ask(name))?.includes(`.${name} needs libmesos`)) unexplained.push(name);
    stage.findings.push(none(`Mesos ${jar}: missing classes without a message`, unexplained));
  }
};

/** Returns a function that starts the same ZooKeeper, each time with its earlier data. */
async function zooKeeperAt(stage: Stage, port: number): Promise<() => JavaProgram> {
  const folder = await mkdtemp(join(tmpdir(), 'zookeeper-'));
  const config = join(folder, 'zoo.cfg');
  const address = `clientPortAddress=127.0.0.1\nclientPort=${port}`;
  await writeFile(config, `dataDir=${folder}\n${address}\nadmin.enableServer=false\n`);
  const main = 'org.apache.zookeeper.server.ZooKeeperServerMain';
  return () => stage.java(['-cp', stage.jars.zooKeeper, main, config]);
}

/** Relays TCP. After `loseAnswerToWrite`, the next write arrives, but its answer does not. */
async function startTcpRelay(port: number, target: number) {
  let isArmed = false;
  const server = createServer((client) => {
    const onward = connect(target, '127.0.0.1');
    let isLosing = false;
    client.on('data', (request: Buffer) => {
      if (isArmed && request.length > 12 && request.readInt32BE(8) === SET_DATA) {
        isArmed = false;
        isLosing = true;
      }
      onward.write(request);
    });
    onward.on('data', (answer) => (isLosing ? client.destroy() : client.write(answer)));
    client.on('error', () => undefined).on('close', () => onward.destroy());
    onward.on('error', () => undefined).on('close', () => client.destroy());
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return { close: () => server.close(), loseAnswerToWrite: () => (isArmed = true) };
}

const zooKeeperState: Scene = async (stage) => {
  const [port = 0, relayPort = 0, brokenPort = 0] = await freePorts(3);
  const startZooKeeper = await zooKeeperAt(stage, port);
  const first = startZooKeeper();
  const relay = await startTcpRelay(relayPort, port);
  const broken = createServer((client) => client.destroy());
  await once(broken.listen(brokenPort, '127.0.0.1'), 'listening');
  const servers = `-Dservers=127.0.0.1:${brokenPort},127.0.0.1:${relayPort}`;
  const user = stage.java([servers, '-cp', stage.jars.newest, 'StateUser']);
  /** Runs the commands, and checks the results of the last ones. */
  const check = async (what: string, commands: string, ...right: string[]) => {
    const results = [];
    for (const command of commands.split('; ')) results.push(await user.ask(command));
    stage.check(`ZooKeeper: ${what}`, results.slice(-right.length).join(' '), right.join(' '));
  };
  await check('nothing is stored yet', 'open /a/b; names; fetch x job', '[]', "''");
  await check('two creators', 'fetch y job; store x one; store y two', "'one'", 'null');
  await check('two writers', 'fetch y job; store y two; store x three', "'two'", 'null');
  await check('expunging a changed variable', 'expunge x; names', 'false', '[job]');
  await check('expunging', 'expunge y; names', 'true', '[]');
  await check('a variable was created again', 'fetch z job; store z new; store x old', 'null');
  relay.loseAnswerToWrite();
  await check('the answer to a write is lost', 'store z once', "'once'");
  const tooLarge = 'a variable in ZooKeeper must be smaller than 1 MiB';
  await check(
    'too large',
    'fetch z job; store z huge',
    `java.lang.IllegalStateException: ${tooLarge}`,
  );
  await first.kill();
  startZooKeeper();
  await check('a restart', 'fetch x job', "'once'");
  await check('credentials', 'open /own ann:pw; fetch x job; store x mine', "'mine'");
  await user.ask('open /own bob:pw');
  await user.ask('fetch x job');
  const refusal = /Code -102/.exec((await user.ask('store x theirs')) ?? '')?.[0];
  stage.check('ZooKeeper: a write with other credentials', refusal, 'Code -102');
  relay.close();
  broken.close();
};

export const STATE_SCENES = { missingClasses, zooKeeperState };

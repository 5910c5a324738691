import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { BUSYBOX_IMAGE } from '../../local-cluster/images/baseImages.ts';
import { type Kubectl, kubectlFor } from '../../local-cluster/kubectl.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import { startTestCluster, type TestCluster } from '../../local-cluster/testCluster.ts';
import { type OperatorEndpoints, startOperator } from '../../local-cluster/up/hostProcesses.ts';
import { installRelease } from '../../local-cluster/up/release.ts';
import { runMezzo } from '../support/mezzoCommand.ts';
import { atMost, between, type Drill, equal, type Finding, none } from './drill.ts';
import { exampleFile } from './guests/exampleDrill.ts';

const SHARED = 'accounts catalog checkout email frontend orders payments search shipping'.split(
  ' ',
);
const CREATE = `stage create ann --from shared --set cart=${BUSYBOX_IMAGE} --param CURRENCY=francs --ttl 1h`;
const WAIT = { timeoutMs: 300_000, pollMs: 1_000 };

interface User {
  /** Both take a command line without quotes. */
  readonly kubectl: (line: string) => Promise<string>;
  readonly mezzo: (line: string) => Promise<string>;
}

interface Run {
  readonly admin: Kubectl;
  readonly ann: User;
  readonly bob: User;
  readonly restartOperator: () => Promise<void>;
}

export const stage: Drill = {
  judges:
    "a developer's stage overrides one of the ten services of examples/stage, reaches the others, and is gone at its expiry",
  async run(say) {
    const cluster = await startTestCluster({ realNodes: 1, dns: true });
    const { kubectl: admin, dir } = cluster;
    let operator: OperatorEndpoints | undefined;
    try {
      const { operator: kubeconfigPath } = await installRelease(cluster);
      const restartOperator = async (): Promise<void> => {
        if (operator !== undefined) process.kill(operator.process.pid, 'SIGKILL');
        await operator?.process.stop();
        operator = await startOperator({ dir, kubeconfigPath, lifetime: 'parent' });
      };
      await restartOperator();
      await admin(['apply', exampleFile('stage')]);
      await admin('-n shared wait --for=condition=Ready sj --all --timeout=5m'.split(' '));
      const run = {
        admin,
        restartOperator,
        ann: await developer(cluster, 'ann', say),
        bob: await developer(cluster, 'bob', say),
      };
      return [
        ...(await overrideCart(run)),
        ...(await refusals(run)),
        ...(await overrideSearch(run)),
        ...(await expire(run)),
      ];
    } catch (error) {
      say(await admin(['get', 'events,stages,sj,pods', '--all-namespaces']).catch(String));
      throw error;
    } finally {
      await operator?.process.stop();
      await cluster.stop();
    }
  },
};

/** A user with only the permissions that the example gives to its group. */
async function developer(
  cluster: TestCluster,
  name: string,
  say: (line: string) => void,
): Promise<User> {
  const config = JSON.parse(
    await cluster.kubectl(['config', 'view', '--raw', '--output=json']),
  ) as { users: { user: object }[] };
  for (const { user } of config.users)
    Object.assign(user, { as: name, 'as-groups': ['developers'] });
  const path = join(cluster.dir, `${name}.kubeconfig`);
  await writeFile(path, JSON.stringify(config), { mode: 0o600 });
  const kubectl = await kubectlFor(path);
  return {
    kubectl: async (line) => (await kubectl(line.split(' ')).catch(errorMessage)).trim(),
    async mezzo(line) {
      const output = (await runMezzo(path, line.split(' ')).catch(errorMessage)).trim();
      say(`${name}$ mezzo ${line}\n${output}\n`);
      return output;
    },
  };
}

const has = (what: string, seen: string, part: string): Finding =>
  equal(what, seen.includes(part) ? part : seen, part);

const callFromCart = (ann: User, name: string): Promise<string> =>
  ann.kubectl(`-n stage-ann exec service/cart -- timeout 10 wget -qO- http://${name}`);

/** Repeats the call, because DNS answers are cached. */
async function answers(what: string, call: () => Promise<string>, part: string): Promise<Finding> {
  await waitFor(what, async () => (await call()).includes(part) || undefined, {
    ...WAIT,
    timeoutMs: 60_000,
  }).catch(() => undefined);
  return has(what, await call(), part);
}

async function overrideCart({ admin, ann }: Run): Promise<readonly Finding[]> {
  const startMs = performance.now();
  const created = await ann.mezzo(CREATE);
  const seconds = (performance.now() - startMs) / 1000;
  const unreached: string[] = [];
  for (const name of SHARED) {
    const answer = await callFromCart(ann, name);
    if (answer !== `${name} in shared, prices in euros`) unreached.push(`${name}: ${answer}`);
  }
  const fromShared = await admin(
    '-n shared exec service/frontend -- wget -qO- http://cart'.split(' '),
  );
  await ann.mezzo('stage list');
  return [
    has('the command', created, 'stage-ann is ready'),
    atMost('time until ready', seconds, 30, 's'),
    none('of the nine shared services, not reached', unreached),
    equal(
      "the image of ann's only Pod",
      await ann.kubectl('-n stage-ann get pods -o jsonpath={.items[*].spec.containers[0].image}'),
      BUSYBOX_IMAGE,
    ),
    equal(
      'cart, called from her stage',
      await callFromCart(ann, 'cart'),
      'cart in stage-ann, prices in francs',
    ),
    has('cart, called by a shared service', fromShared, 'cart in shared'),
    has('the command, repeated', await ann.mezzo(CREATE), 'stage-ann is ready'),
  ];
}

async function refusals({ admin, ann, bob }: Run): Promise<readonly Finding[]> {
  await admin('-n shared create secret generic db --from-literal=password=x'.split(' '));
  return [
    has(
      'ann copies a Secret that she may not read',
      await ann.mezzo(`${CREATE} --secret db`),
      'cannot get resource "secrets"',
    ),
    has(
      'bob names a role that he may not use',
      await bob.mezzo('stage create bob --from shared --role staging'),
      'may not charge a stage',
    ),
    has("bob deletes ann's stage", await bob.mezzo('stage delete ann'), 'belongs to ann'),
    has(
      'the administrator deletes the base',
      await admin(['delete', 'stage', 'shared']).catch(errorMessage),
      'is the base of stage-ann',
    ),
  ];
}

async function overrideSearch({ ann }: Run): Promise<readonly Finding[]> {
  const call = () => callFromCart(ann, 'search');
  await ann.mezzo('stage create ann --from shared --copy search --dry-run');
  await ann.mezzo('stage create ann --from shared --copy search');
  const own = await answers('search, copied later', call, 'search in stage-ann');
  await ann.kubectl('-n stage-ann scale sj search --replicas=0');
  const broken = await answers('search, without a working instance', call, 'command terminated');
  await ann.kubectl('-n stage-ann delete sj search');
  return [own, broken, await answers('search, after its job is deleted', call, 'search in shared')];
}

async function expire({ admin, ann, restartOperator }: Run): Promise<readonly Finding[]> {
  const extended = await ann.mezzo('stage extend ann --ttl 2h');
  const expiryMs = Date.now() + 60_000;
  await ann.kubectl(
    `patch stage stage-ann --type=merge -p ${JSON.stringify({ spec: { expiresAt: new Date(expiryMs) } })}`,
  );
  await restartOperator();
  const secondsUntilGone = async (kind: string): Promise<number> => {
    const isGone = async () =>
      (await admin(['get', kind, 'stage-ann', '--ignore-not-found'])) === '' || undefined;
    await waitFor(`the ${kind} is gone`, isGone, WAIT);
    return (Date.now() - expiryMs) / 1000;
  };
  return [
    has('ann extends her stage', extended, 'stage-ann expires at'),
    between(
      'seconds from expiry to no Stage, after kill -9',
      await secondsUntilGone('stage'),
      0,
      5,
    ),
    between('seconds from expiry to no namespace', await secondsUntilGone('namespace'), 0, 90),
    has(
      'the announcement',
      await admin(['get', 'events', '-A', '--field-selector=involvedObject.kind=Stage']),
      'ExpiresSoon',
    ),
    has(
      'the shared stage afterwards',
      await admin(['describe', 'stage', 'shared']),
      '10 ServiceJobs are ready',
    ),
  ];
}

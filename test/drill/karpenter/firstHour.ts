import { readFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { ADMITTED_LABEL } from '../../../common/model/guest.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { atMost, equal, type Finding } from '../drill.ts';
import { commandsIn } from '../guidePage.ts';
import type { ScaledCluster } from './scaledCluster.ts';

const TEAMS = ['data', 'ml', 'shop'];

/** Returns a function that runs the commands of the guide which match a pattern. */
async function openGuide({ cluster }: ScaledCluster) {
  const commands = commandsIn(await readFile(join(REPOSITORY, 'docs/guide/first-hour.md'), 'utf8'));
  const { kubectl } = await ensureAssets(['kubectl']);
  const env = {
    ...process.env,
    PATH: `${dirname(kubectl)}${delimiter}${process.env['PATH']}`,
    KUBECONFIG: cluster.kubeconfigPath,
    NODE: process.execPath,
    MEZZO: join(REPOSITORY, 'cli/mezzo.mjs'),
  };
  return async (pattern: RegExp): Promise<string> => {
    const lines = commands.flatMap(({ text }) => (pattern.test(text) ? text : []));
    if (lines.length === 0) throw new Error(`the guide has no command like ${pattern}`);
    const script = ['mezzo() { "$NODE" "$MEZZO" "$@"; }', ...lines].join('\n');
    const options = { env, cwd: cluster.dir, timeoutMs: 180_000 };
    const { code, stdout, stderr } = await tryExec('sh', ['-ec', script], options);
    if (code !== 0) throw new Error(`${script}\nexited with ${code}: ${stdout}${stderr}`);
    return stdout;
  };
}

/**
 * Follows the first hour on a cluster that Karpenter scales, and that has no Mezzo yet.
 * `install` replaces the guide's `helm install`, because simulated nodes run no operator.
 */
export async function firstHour(
  scaled: ScaledCluster,
  install: (helmFlags: readonly string[]) => Promise<void>,
): Promise<readonly Finding[]> {
  const type = await openGuide(scaled);
  const values = [`--values=${join(scaled.cluster.dir, 'mezzo.yaml')}`];
  for (const team of TEAMS)
    for (const line of [
      `create namespace ${team}`,
      'create deployment web --image=busybox --replicas=0',
      'set resources deployment web --requests=cpu=3,memory=64Mi',
      'scale deployment web --replicas=1',
    ])
      await scaled.kubectl(`-n ${team} ${line}`);
  await scaled.until('running', 3);
  await type(/^mezzo survey --plan/);
  await type(/^cat > mezzo.yaml/);
  await install(values);
  await type(/^kubectl apply -f plan.yaml|^kubectl label .*protect-stateful=true/);
  await type(/^mezzo doctor --admit|^kubectl label .*admit=true/);
  await scaled.kubectl('-n shop scale deployment web --replicas=10');
  const seconds = await scaled.until('running', 12);
  const admitted = (await scaled.running()).filter(
    ({ metadata }) => metadata.labels?.[ADMITTED_LABEL],
  );
  await type(/^mezzo doctor$/);
  return [
    atMost('time to 9 more replicas after the first hour', seconds, 120, 's'),
    equal('replicas that passed the gate', admitted.length, 9),
    equal('nodes made for 12 Pods of 3 CPUs', await scaled.ordered(), 4),
  ];
}

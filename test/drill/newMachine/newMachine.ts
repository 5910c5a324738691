import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { parseSources } from '../../../local-cluster/assets/ways.ts';
import { missingRequirementHere } from '../../../local-cluster/nodes/requirements.ts';
import { type Drill, equal, type Finding } from '../drill.ts';
import { addBuildTools, createMachine, ROOT, runOnMachine } from './machine.ts';

/** The README's commands. `hello` is an example service; on a simulated node it would have no shell. */
const COMMANDS = `
. /etc/os-release; echo "system: $ID $VERSION_ID"
npm run up -- --detach; echo "up exited with $?"
export KUBECONFIG=~/.cache/mezzo/clusters/mezzo/kubeconfig
kubectl=$(ls ~/.cache/mezzo/assets/*/kubectl-*/kubectl)
echo "in a task: $($kubectl exec "$($kubectl get pods -l mezzo.dev/job=hello -o name | head -1)" -- echo a shell answers)"
npm run down; echo "down exited with $?"
unset KUBECONFIG
npm test; echo "npm test exited with $?"
exit`;

/** After an interruption the processes are gone, but the cgroups of their clusters are not. */
const REMOVE_CLUSTERS = `
test -d ~/.cache/mezzo || exit
npm run down
node -e "import('./local-cluster/nodes/orphans.ts').then(({ sweepOrphans }) => sweepOrphans())"
exit`;

export const newMachine: Drill = {
  async run(say) {
    const lack = missingRequirementHere();
    if (lack !== undefined) throw new Error(`this drill needs ${lack}`);
    await createMachine(say);
    const sources = parseSources(process.env['MEZZO_ASSETS_FROM']);
    if (sources?.includes('download') === false) await addBuildTools();
    return judge(await runOnMachine(COMMANDS, say));
  },
  async clean() {
    if (!existsSync(ROOT)) return;
    await runOnMachine(REMOVE_CLUSTERS, () => undefined);
    await rm(ROOT, { recursive: true, force: true });
  },
};

function judge(output: string): readonly Finding[] {
  const after = (words: string) => new RegExp(`^${words} (.*)$`, 'm').exec(output)?.[1];
  const running = output.match(/^ServiceJob\/hello\s.*\bRUNNING\b/m) === null ? 'no' : 'yes';
  return [
    equal('the system', after('system:'), 'debian 13'),
    equal('the exit code of npm run up', after('up exited with'), '0'),
    equal('its nodes', /^(\d+ \w+) nodes, /m.exec(output)?.[1], '2 real'),
    equal('it shows the example service running', running, 'yes'),
    equal('a command in a task of that service', after('in a task:'), 'a shell answers'),
    equal('the exit code of npm run down', after('down exited with'), '0'),
    equal('the exit code of npm test', after('npm test exited with'), '0'),
    equal('tests left out for lack of real nodes', output.split('real nodes need').length - 1, 0),
  ];
}

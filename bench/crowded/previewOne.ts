/** Previews a higher weight for the cluster whose lists are in a folder, and prints the cost as JSON. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { API_VERSION } from '../../common/schema/mezzoKinds.ts';
import { previewChange } from '../../sandbox/preview/previewChange.ts';

const [folder = '', nowMs] = process.argv.slice(2);
const role = {
  apiVersion: API_VERSION,
  kind: 'Role',
  metadata: { name: 'team-0' },
  spec: { path: 'team-0', weight: 2 },
};
const { victims = [] } = await previewChange({
  change: { objects: [role] },
  operator: { args: ['--reclaim=FairShare'] },
  nowMs: () => Number(nowMs),
  list: ({ plural, group }, keep, scope) => {
    const files = readdirSync(folder).filter((file) => file.startsWith(`${plural}.${group}-`));
    const items = files.flatMap((file) =>
      (JSON.parse(readFileSync(join(folder, file), 'utf8')) as KubeObject[]).map(keep),
    );
    const isNamed = ({ metadata }: KubeObject) =>
      scope?.fieldSelector?.endsWith(metadata.name) ?? true;
    return Promise.resolve({ items: items.filter(isNamed) });
  },
});
const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
const cost = {
  processorSeconds: (userCPUTime + systemCPUTime) / 1e6,
  peakMb: maxRSS / 1024,
  victims: victims.length,
};
process.stdout.write(`${JSON.stringify(cost)}\n`);

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { MemoryApiServer } from '../../sandbox/fakeApi/memoryApiServer.ts';
import { configFor } from '../../sandbox/preview/copiedOperator.ts';
import { takeSnapshot } from '../../sandbox/preview/snapshot.ts';
import { listIn } from '../../test/simulation/preview/previewOf.ts';

export interface PreviewCost {
  readonly processorSeconds: number;
  readonly peakMb: number;
  readonly victims: number;
}

/** The command reads lists in pages of this size. */
const PAGE = 2_000;
const range = (length: number) => Array.from({ length }, (_item, at) => at);

/** Makes a Pod about 6 KB long, as a real one is. */
function padded(object: KubeObject): KubeObject {
  const { metadata, spec } = object as Pod;
  const env = range(30).map((at) => ({
    name: `SETTING_${at}`,
    value: `${metadata.labels?.['app']}.example.com/${at}`,
  }));
  const fieldsV1 = Object.fromEntries(range(100).map((at) => [`f:a-field-of-the-pod-${at}`, {}]));
  return {
    ...object,
    metadata: { ...metadata, managedFields: [{ manager: 'kubelet', fieldsV1 }] },
    spec: { ...spec, containers: spec.containers.map((container) => ({ ...container, env })) },
  } as KubeObject;
}

/** Writes the cluster's lists to files, and lets a new process preview a change of it. */
export async function measurePreview(api: MemoryApiServer): Promise<PreviewCost> {
  const folder = mkdtempSync(join(tmpdir(), 'mezzo-preview-'));
  try {
    for (const [ref, objects] of await takeSnapshot(listIn(api), configFor({})))
      for (let at = 0; at < objects.length; at += PAGE) {
        const page = objects
          .slice(at, at + PAGE)
          .map((each) => (ref === PODS ? padded(each) : each));
        writeFileSync(join(folder, `${ref.plural}.${ref.group}-${at}`), JSON.stringify(page));
      }
    const args = [
      '--no-warnings',
      join(import.meta.dirname, 'previewOne.ts'),
      folder,
      `${api.clock.nowMs()}`,
    ];
    return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as PreviewCost;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

import { join } from 'node:path';
import { ASSETS, type AssetName, unitOf } from './catalog.ts';
import { ensureUnit } from './chain.ts';
import { chooseKubernetes } from './kubernetesVersions.ts';
import type { AssetOptions } from './types.ts';

/** Returns the absolute paths of binaries; fetches the missing ones concurrently. */
export async function ensureAssets<const Name extends AssetName>(
  names: readonly Name[],
  options: AssetOptions = {},
): Promise<Record<Name, string>> {
  const kubernetes = chooseKubernetes(options.kubernetes, options.env);
  const folders = new Map<string, Promise<string>>();
  const paths = names.map(async (name) => {
    const unit = unitOf(name, kubernetes);
    const folder = folders.get(unit.name) ?? ensureUnit(unit, options);
    folders.set(unit.name, folder);
    return [name, join(await folder, ASSETS[name][1])] as const;
  });
  // Wait for all fetches before reporting a failure, so that the other binaries still reach the
  // cache.
  await Promise.allSettled(paths);
  return Object.fromEntries(await Promise.all(paths)) as Record<Name, string>;
}

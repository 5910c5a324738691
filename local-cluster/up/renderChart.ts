import { join } from 'node:path';
import { ensureAssets } from '../assets/ensure.ts';
import type { AssetOptions } from '../assets/types.ts';
import { exec } from '../support/exec.ts';
import { REPOSITORY } from '../support/paths.ts';
import { OPERATOR_NAMESPACE } from './apply.ts';

export const RELEASE = 'mezzo';
const CHART = join(REPOSITORY, 'charts', 'mezzo');

/** Runs `helm template` for the local release. */
export async function renderChart(
  flags: readonly string[],
  assets?: AssetOptions,
): Promise<string> {
  const { helm } = await ensureAssets(['helm'], assets);
  return exec(helm, ['template', RELEASE, CHART, `--namespace=${OPERATOR_NAMESPACE}`, ...flags]);
}

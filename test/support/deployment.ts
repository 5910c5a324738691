import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import type { ServiceJobObject } from '../../common/schema/mezzoKinds.ts';

export type PodTemplate = NonNullable<ServiceJobObject['spec']['podTemplate']>;

const FILE = join(import.meta.dirname, 'deployment.yaml');

/** Returns the Pod template from deployment.yaml, with its images replaced. */
export function templateOfDeployment(image: string): PodTemplate {
  const text = readFileSync(FILE, 'utf8').replaceAll('IMAGE', image);
  return (load(text) as { spec: { template: PodTemplate } }).spec.template;
}

import { test } from '@jest/globals';
import { chooseKubernetes, minorVersion } from '../../local-cluster/assets/kubernetesVersions.ts';

/** Whether the clusters of this run have at least Kubernetes 1.`minor`. */
export const hasKubernetes = (minor: number): boolean => minorVersion(chooseKubernetes()) >= minor;

/** A test that needs Kubernetes 1.`minor`; on older versions it is reported as skipped. */
export const testFrom =
  (minor: number) =>
  (name: string, body: () => Promise<void>, timeoutMs?: number): void => {
    if (hasKubernetes(minor)) test(name, body, timeoutMs);
    else test.skip(`${name} (needs Kubernetes 1.${minor})`, body);
  };

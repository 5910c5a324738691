import type { z } from 'zod';
import type { TaskTemplate } from '../../../common/schema/crd/common.ts';
import type {
  Container,
  EnvVar,
  PodVolume,
  VolumeMount,
} from '../../../common/schema/kubeObjects.ts';
import { literal } from './literal.ts';

type Template = z.infer<typeof TaskTemplate>;
type TaskVolume = NonNullable<Template['volumes']>[number];

/** Converts the environment variables and volumes of a job's template to the Pod's format. */

export function envVar({ name, value, valueFrom }: NonNullable<Template['env']>[number]): EnvVar {
  if (valueFrom === undefined) return { name, value: literal(value ?? '') };
  const { secretKeyRef, configMapKeyRef } = valueFrom;
  return {
    name,
    valueFrom: secretKeyRef === undefined ? { configMapKeyRef } : { secretKeyRef },
  };
}

export const envSource = ({
  prefix,
  secretRef,
  configMapRef,
}: NonNullable<Template['envFrom']>[number]): NonNullable<Container['envFrom']>[number] => ({
  ...(prefix === undefined ? {} : { prefix }),
  ...(secretRef === undefined ? { configMapRef } : { secretRef }),
});

export function podVolume(volume: TaskVolume): PodVolume {
  const { name, secret, configMap, emptyDir, persistentVolumeClaim } = volume;
  if (secret !== undefined)
    return { name, secret: { secretName: secret.secretName, ...filesOf(secret) } };
  if (configMap !== undefined)
    return { name, configMap: { name: configMap.name, ...filesOf(configMap) } };
  if (persistentVolumeClaim !== undefined)
    return { name, persistentVolumeClaim: { claimName: persistentVolumeClaim.claimName } };
  const { sizeLimit, medium } = emptyDir ?? {};
  return {
    name,
    emptyDir: {
      ...(medium === undefined ? {} : { medium }),
      ...(sizeLimit === undefined ? {} : { sizeLimit: String(sizeLimit) }),
    },
  };
}

const filesOf = ({
  items,
  defaultMode,
  optional,
}: Omit<NonNullable<TaskVolume['configMap']>, 'name'>) => ({
  ...(items === undefined ? {} : { items }),
  ...(defaultMode === undefined ? {} : { defaultMode }),
  ...(optional === undefined ? {} : { optional }),
});

export function volumeMount({ name, mountPath, subPath, readOnly }: TaskVolume): VolumeMount {
  return {
    name,
    mountPath,
    ...(subPath === undefined ? {} : { subPath }),
    ...(readOnly === undefined ? {} : { readOnly }),
  };
}

/**
 * Sets `fsGroup`, with a policy that changes file ownership only on a mismatch. Changing the
 * ownership of all files would delay every start.
 */
export const fileGroupOf = ({ fsGroup }: Template): { readonly [field: string]: unknown } =>
  fsGroup === undefined ? {} : { fsGroup, fsGroupChangePolicy: 'OnRootMismatch' };

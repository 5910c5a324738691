import { expect, test } from '@jest/globals';
import type { PodTemplateSpec } from '../../../../common/schema/kubeObjects.ts';
import { configName, namedConfig } from './namedConfig.ts';

const container = { name: 'web', image: 'app:1' };
const reads = (spec: Partial<PodTemplateSpec['spec']>): readonly string[] =>
  namedConfig({ spec: { containers: [container], ...spec } }).map(
    (config) => `${configName(config)}${config.isOptional ? '?' : ''}`,
  );

test.each<[string, Partial<PodTemplateSpec['spec']>, readonly string[]]>([
  [
    'env and envFrom references, including init containers',
    {
      initContainers: [{ ...container, envFrom: [{ secretRef: { name: 'db', optional: true } }] }],
      containers: [
        {
          ...container,
          env: [
            { name: 'A', valueFrom: { configMapKeyRef: { name: 'web', key: 'a' } } },
            { name: 'B', value: 'b' },
          ],
        },
      ],
    },
    ['ConfigMap web', 'Secret db?'],
  ],
  [
    'volumes, including projected volumes',
    {
      volumes: [
        { name: 'a', configMap: { name: 'web' } },
        { name: 'b', secret: { secretName: 'tls' } },
        { name: 'c', projected: { sources: [{ secret: { name: 'db' } }, {}] } },
        { name: 'd', emptyDir: {} },
      ],
    },
    ['ConfigMap web', 'Secret tls', 'Secret db'],
  ],
  [
    'an object named twice is listed once, as required if either use requires it',
    {
      containers: [
        {
          ...container,
          envFrom: [
            { configMapRef: { name: 'web' } },
            { configMapRef: { name: 'web', optional: true } },
          ],
        },
      ],
    },
    ['ConfigMap web'],
  ],
  ['image pull secrets are excluded', { imagePullSecrets: [{ name: 'registry' }] }, []],
])('finds the config that a template names: %s', (_what, spec, names) => {
  expect(reads(spec)).toEqual(names);
});

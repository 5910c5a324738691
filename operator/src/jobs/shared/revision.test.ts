import { describe, expect, test } from '@jest/globals';
import { KIND_TABLE } from '../../../../common/schema/kindTable.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { StructuralSchema } from '../../../../common/schema/structuralSchema.ts';
import { rootSchemaOf } from '../../../../tools/generate/customResourceDefinition.ts';
import { isSameTemplate, LATER_DEFAULTS, templateHashOf } from './revision.ts';
import { shortestForm } from './templateForm.ts';

type Spec = ServiceJobObject['spec'];

const WEB = {
  name: 'web',
  image: 'app:1',
  resources: { limits: { memory: '1Gi' } },
  ports: [{ name: 'http', containerPort: 80 }],
  env: [
    { name: 'NOTHING' },
    { name: 'NS', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
  ],
  livenessProbe: { httpGet: { port: 80 } },
};
const SPEC = {
  containers: [WEB],
  serviceAccountName: 'web',
  volumes: [{ name: 'tmp' }, { name: 'tls', secret: { secretName: 'tls' } }],
  affinity: { podAntiAffinity: {} },
};
const specOf = (spec: object, metadata?: object): Spec =>
  ({ role: 'eng', podTemplate: { spec, ...(metadata && { metadata }) } }) as object as Spec;
const hashOf = (spec: Spec): string => templateHashOf({ spec });

/** The same spec as Kubernetes returns it, with defaults filled in. */
const EXPORTED = {
  dnsPolicy: 'ClusterFirst',
  restartPolicy: 'Always',
  schedulerName: 'default-scheduler',
  securityContext: {},
  serviceAccount: 'web',
  terminationGracePeriodSeconds: 30,
  ...SPEC,
  containers: [
    {
      ...WEB,
      imagePullPolicy: 'IfNotPresent',
      resources: { limits: { memory: '1024Mi' } },
      ports: [{ protocol: 'TCP', containerPort: 80, name: 'http' }],
      env: [
        { name: 'NOTHING', value: '' },
        {
          name: 'NS',
          valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } },
        },
      ],
      livenessProbe: {
        httpGet: { port: 80, path: '/', scheme: 'HTTP' },
        failureThreshold: 3,
        periodSeconds: 10,
        successThreshold: 1,
        timeoutSeconds: 1,
      },
      terminationMessagePath: '/dev/termination-log',
      terminationMessagePolicy: 'File',
    },
  ],
  volumes: [
    { name: 'tmp', emptyDir: {} },
    { name: 'tls', secret: { secretName: 'tls', defaultMode: 420 } },
  ],
};

describe('a podTemplate', () => {
  test('has the same hash after Kubernetes has filled in its defaults', () => {
    const exported = specOf(EXPORTED, { creationTimestamp: null, name: 'ignored' });
    expect(hashOf(exported)).toBe(hashOf(specOf(SPEC)));
    expect(isSameTemplate(exported, specOf(SPEC))).toBe(true);
  });

  test.each<[string, object]>([
    ['another image', { ...SPEC, containers: [{ ...WEB, image: 'app:2' }] }],
    ['another image pull policy', { ...SPEC, containers: [{ ...WEB, imagePullPolicy: 'Always' }] }],
    ['a field Mezzo does not know', { ...SPEC, hostUsers: false }],
    ['an empty selector, which selects all', { ...SPEC, affinity: { podAntiAffinity: { x: {} } } }],
    ['other amounts', { ...SPEC, overhead: { cpu: '1m' } }],
  ])('has a different hash with %s', (_what, spec) => {
    expect(hashOf(specOf(spec))).not.toBe(hashOf(specOf(SPEC)));
  });

  test('has a different hash with different labels', () => {
    expect(hashOf(specOf(SPEC, { labels: { app: 'web' } }))).not.toBe(hashOf(specOf(SPEC)));
  });
});

/**
 * The defaults that existed when templates were first hashed. New defaults belong in
 * LATER_DEFAULTS.
 */
const FIRST_DEFAULTS = [
  'template.health.initialDelaySeconds',
  'template.health.intervalSeconds',
  'template.health.maxConsecutiveFailures',
  'template.health.timeoutSeconds',
  'template.imagePullPolicy',
  'template.killGraceSeconds',
  // These came together with their parent fields, so no stored template lacks them.
  'template.processes.daemon',
  'template.processes.ephemeral',
  'template.processes.final',
  'template.processes.maxFailures',
  'template.processes.minDurationSeconds',
  'template.runner.finalizationSeconds',
  'template.runner.maxConcurrency',
  'template.runner.maxFailures',
  'template.runner.shutdown.abortPath',
  'template.runner.shutdown.abortSeconds',
  'template.runner.shutdown.quitPath',
  'template.runner.shutdown.quitSeconds',
  'tier',
];

function defaultsIn(schema: StructuralSchema, path: readonly string[]): readonly string[] {
  return [
    ...(schema.default === undefined ? [] : [path.join('.')]),
    ...Object.entries(schema.properties ?? {}).flatMap(([name, property]) =>
      defaultsIn(property, [...path, name]),
    ),
    ...(schema.items === undefined ? [] : defaultsIn(schema.items, path)),
  ];
}

test('a new schema default changes no hash, so an upgrade restarts no instances', () => {
  const kind = KIND_TABLE.find(({ ref }) => ref.kind === 'ServiceJob');
  const { properties = {} } =
    kind === undefined ? {} : (rootSchemaOf(kind).properties?.['spec'] ?? {});
  const hashed = (['template', 'tier', 'constraints'] as const).flatMap((name) =>
    defaultsIn(properties[name] ?? {}, [name]),
  );
  expect(LATER_DEFAULTS).toEqual({});
  expect(hashed.toSorted()).toEqual(FIRST_DEFAULTS);
  const newer = { image: 'app:1', added: true, health: { added: 5, http: {} } };
  const rules = { added: true, health: { added: 5 } };
  expect(shortestForm(newer, rules)).toEqual({ image: 'app:1', health: { http: {} } });
});

describe('a label that is named like a built-in property', () => {
  const withLabel = (key: string, value: string): string =>
    hashOf(specOf({ containers: [{ name: 'web', image: 'app:1' }] }, { labels: { [key]: value } }));

  test.each(['constructor', 'toString', 'valueOf'])('%s counts with its value', (key) => {
    expect(withLabel(key, 'ann')).not.toBe(withLabel(key, 'bob'));
  });

  test('constructor keeps the hash that release 0.6.0 gave it', () => {
    expect(withLabel('constructor', 'bob')).toBe('9jn18faxih');
  });
});

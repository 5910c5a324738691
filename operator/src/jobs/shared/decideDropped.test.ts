import { describe, expect, test } from '@jest/globals';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { StoredCondition } from '../../runtime/rules/conditions.ts';
import type { JobTemplateFields } from '../../tasks/podTemplateOf.ts';
import type { Trial } from '../../workloads/podTrials.ts';
import { droppedCondition, withDropped } from './decideDropped.ts';
import { droppedFields } from './droppedFields.ts';

const WEB = { name: 'web', image: 'app:1' };
const WHOLE_POD = { containers: [WEB], resources: { requests: { cpu: '1' } } };

test.each<[string, object, object, readonly string[]]>([
  ['a missing field is named once', WHOLE_POD, { containers: [WEB] }, ['spec.resources']],
  [
    'containers are matched by name when a webhook inserts one',
    { containers: [{ ...WEB, resources: { claims: [{ name: 'gpu' }] } }] },
    { containers: [{ name: 'proxy' }, { ...WEB, resources: {} }] },
    ['spec.containers[web].resources.claims'],
  ],
  [
    'entries without a name are matched with their closest counterpart',
    { tolerations: [{ key: 'a', efect: 'NoSchedule' }] },
    { tolerations: [{ operator: 'Exists' }, { key: 'a' }] },
    ['spec.tolerations[0].efect'],
  ],
  [
    'entries may share a name',
    {
      mounts: [
        { name: 'a', mountPath: '/a' },
        { name: 'a', mountPath: '/b', subPath: 'b' },
      ],
    },
    {
      mounts: [
        { name: 'a', mountPath: '/a' },
        { name: 'a', mountPath: '/b', subPath: 'b' },
      ],
    },
    [],
  ],
  ['a removed entry is named', { volumes: [{ name: 'a' }] }, { volumes: [] }, ['spec.volumes[a]']],
  [
    'empty values are not reported',
    { hostNetwork: false, hostPort: 0, nodeName: '', volumes: [], affinity: { a: {} }, os: null },
    {},
    [],
  ],
  ['a dropped hostUsers: false is reported', { hostUsers: false }, {}, ['spec.hostUsers']],
  [
    'misspelt fields that are false or 0 are reported',
    { securityContext: { runAsUsr: 0, allowPrivilegeEscalaton: false } },
    { securityContext: {} },
    ['spec.securityContext.runAsUsr', 'spec.securityContext.allowPrivilegeEscalaton'],
  ],
  ['changed and added values are not reported', { cpu: 0.5 }, { cpu: '500m', memory: '1Gi' }, []],
])('dropped fields: %s', (_name, sent, kept, expected) => {
  expect(droppedFields(sent, kept, 'spec')).toEqual(expected);
});

describe('the FieldsDropped condition', () => {
  interface Status {
    readonly conditions?: readonly StoredCondition[];
  }
  const admitted = (spec: object): Trial => ({ kind: 'admitted', pod: { spec } as Pod });
  const decide = (status: Status, spec: object, trial: Trial | undefined): Status => {
    const facts = { spec: spec as JobTemplateFields, generation: 1, nowMs: 0 };
    return withDropped(status, facts, trial);
  };
  const job = { podTemplate: { spec: WHOLE_POD } };
  const reported = decide({}, job, admitted({ containers: [WEB] }));

  test('names the field and the consequence', () => {
    expect(droppedCondition(reported)?.message).toContain(
      'without spec.podTemplate.spec.resources (only the requests and limits of containers apply and are counted);',
    );
  });

  test('names misspelt fields outside the spec, but not those of an exported template', () => {
    const metadata = { lables: { app: 'web' }, creationTimestamp: '2026-01-01T00:00:00Z' };
    const podTemplate = { metadata, containers: [WEB], spec: WHOLE_POD };
    expect(droppedCondition(decide({}, { podTemplate }, admitted(WHOLE_POD)))?.message).toContain(
      'without spec.podTemplate.containers, spec.podTemplate.metadata.lables;',
    );
  });

  test('names at most eight fields', () => {
    const spec = Object.fromEntries(Array.from({ length: 10 }, (_, index) => [`f${index}`, 1]));
    const status = decide({}, { podTemplate: { spec } }, admitted({}));
    expect(droppedCondition(status)?.message).toContain('spec.podTemplate.spec.f7 and 2 more;');
  });

  test('stays unchanged until a dry run succeeds', () => {
    expect(decide(reported, job, undefined)).toBe(reported);
    expect(decide(reported, job, { kind: 'undecided', isSizeUnknown: false })).toBe(reported);
  });

  test('is removed when the API server no longer drops the field, or the job has no podTemplate', () => {
    expect(decide(reported, job, admitted(WHOLE_POD)).conditions).toEqual([]);
    expect(decide(reported, { template: {} }, undefined).conditions).toEqual([]);
  });
});

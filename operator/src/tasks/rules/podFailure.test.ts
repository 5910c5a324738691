import { describe, expect, test } from '@jest/globals';
import { isOfTemplate, type PodFailure, podFailureOf } from './podFailure.ts';

test.each([
  ['SysctlForbidden', true],
  ['PodOSNotSupported', true],
  ['PodFeatureUnsupported', true],
  ['SupplementalGroupsPolicyNotSupported', true],
  ['OutOfcpu', false],
  ['NodePorts', false],
  [undefined, false],
])('classifies the Pod failure reason %s (caused by the template: %s)', (reason, expected) => {
  expect(isOfTemplate(reason)).toBe(expected);
});

describe('podFailureOf identifies the cause of a Pod failure', () => {
  test.each<[string, string, string, PodFailure | undefined]>([
    [
      'a task that outgrew the disk of its container',
      'Evicted',
      'Container task exceeded its local ephemeral storage limit "5Mi". ',
      'outOfDisk',
    ],
    [
      'a task that outgrew the disk of its Pod',
      'Evicted',
      'Pod ephemeral local storage usage exceeds the total limit of containers 5Mi. ',
      'outOfDisk',
    ],
    [
      'a task that outgrew a volume',
      'Evicted',
      'Usage of EmptyDir volume "sandbox" exceeds the limit "10Mi". ',
      'outOfDisk',
    ],
    [
      'a node without disk',
      'Evicted',
      'The node was low on resource: ephemeral-storage. Threshold quantity: 1Gi, available: 9Mi. Container task was using 40Mi, request is 0, has larger consumption of ephemeral-storage. ',
      'evicted',
    ],
    [
      'a node without memory',
      'Evicted',
      'The node was low on resource: memory. Threshold quantity: 100Mi, available: 9Mi. ',
      'evicted',
    ],
    [
      'a node that takes nothing new',
      'Evicted',
      'Pod was rejected: The node had condition: [DiskPressure]. ',
      'refused',
    ],
    ['a node that is shut down', 'Terminated', 'Pod was terminated', 'agentShutDown'],
    ['a node that refuses for a new reason', 'Tomorrow', 'Pod was rejected: no', 'refused'],
    ['nobody else where a deadline ended it', 'DeadlineExceeded', 'Pod was active', undefined],
    ['nobody else where it says nothing', '', '', undefined],
  ])('%s', (_sentence, reason, message, expected) => {
    expect(podFailureOf(reason, message)).toBe(expected);
  });

  test.each([
    'OutOfcpu',
    'OutOfpods',
    'OutOfephemeral-storage',
    'NodeAffinity',
    'NodePorts',
    'NodeName',
    'TaintToleration',
    'PodOSNotSupported',
    'PodOSSelectorNodeLabelDoesNotMatch',
    'SupplementalGroupsPolicyNotSupported',
    'PodLevelResourcesNotSupported',
    'PodFeatureUnsupported',
    'SysctlForbidden',
    'SMTAlignmentError',
    'VolumeAttachmentLimitExceeded',
    'InvalidNodeInfo',
    'UnknownReason',
    'UnexpectedAdmissionError',
    'UnexpectedPredicateFailureType',
  ])('when an agent rejected the Pod: %s', (reason) => {
    expect(podFailureOf(reason)).toBe('refused');
  });
});

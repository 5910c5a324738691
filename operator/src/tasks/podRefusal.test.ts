import { expect, test } from '@jest/globals';
import type { Tier } from '../../../common/model/job.ts';
import { limitRangeFault, podRefusal } from './podRefusal.ts';

const POST = 'POST /api/v1/namespaces/apps/pods?dryRun=All: ';
const FORBIDDEN = 'pods "web-1-0-0" is forbidden: ';
const REFUSES = 'a LimitRange of the namespace refuses the Pod: ';
const NO_CPU = 'minimum cpu usage per Container is 100m, but request is 0';
const NO_MEMORY = 'minimum memory usage per Pod is 64Mi, but request is 0';
const NO_RATIO =
  'cpu max limit to request ratio per Container is 2, but no request is specified or request is 0';
const TOO_MUCH = 'maximum cpu usage per Container is 2, but limit is 4';
const BORROWS =
  '; revocable tasks ask for 0 CPU, and may ask for 0 memory: remove min and maxLimitRequestRatio from the LimitRange, or run the job in another namespace';

test.each<[Tier, string, string]>([
  ['revocable', `${FORBIDDEN}${NO_CPU}`, `${REFUSES}${NO_CPU}${BORROWS}`],
  ['revocable', `${FORBIDDEN}${NO_RATIO}`, `${REFUSES}${NO_RATIO}${BORROWS}`],
  [
    'revocable',
    `${FORBIDDEN}[${NO_CPU}, ${NO_MEMORY}]`,
    `${REFUSES}[${NO_CPU}, ${NO_MEMORY}]${BORROWS}`,
  ],
  [
    'preemptible',
    `${FORBIDDEN}${TOO_MUCH}`,
    `${REFUSES}${TOO_MUCH}; ask for other amounts, or change the LimitRange`,
  ],
  [
    'production',
    `${POST}403 Forbidden ${FORBIDDEN}exceeded quota: few, requested: pods=1, used: pods=1, limited: pods=1`,
    'ResourceQuota few of the namespace refuses the Pod: requested: pods=1, used: pods=1, limited: pods=1; raise the ResourceQuota, or use less of it',
  ],
  [
    'production',
    `${POST}403 Forbidden ${FORBIDDEN}failed quota: few: must specify limits.cpu for: task`,
    'ResourceQuota few of the namespace refuses the Pod: must specify limits.cpu for: task; add these amounts to the template, or give them defaults in a LimitRange',
  ],
  [
    'production',
    `${POST}422 Invalid Pod "web-1a2b" is invalid: spec.hostname: Invalid value: "A"`,
    'the API server refuses the Pod: spec.hostname: Invalid value: "A"; correct the template',
  ],
  [
    'production',
    `${POST}403 Forbidden ${FORBIDDEN}violates PodSecurity "baseline:latest": host namespaces`,
    'the API server refuses the Pod: violates PodSecurity "baseline:latest": host namespaces; change the template, or the Pod Security level of the namespace',
  ],
  [
    'production',
    `${POST}400 admission webhook "a" denied the request: unsigned`,
    'the API server refuses the Pod: admission webhook "a" denied the request: unsigned',
  ],
  [
    'production',
    'Pod "web-1a2b" is invalid: spec.containers[0].volumeMounts[0].name: Not found: "data"',
    'containers mount volume data, which is missing from spec.podTemplate.spec.volumes; add it there, or remove its volumeMounts',
  ],
])('explains the rejection of a %s task: %s', (tier, message, text) => {
  expect(podRefusal(message, tier)).toBe(text);
});

test.each([
  [NO_CPU, 'revocable tasks, and the containers that fetch task URIs, ask for 0 CPU'],
  [TOO_MUCH, 'ask for other amounts'],
])('explains a LimitRange rejection to a framework: %s', (why, remedy) => {
  expect(limitRangeFault(`${FORBIDDEN}${why}`)).toContain(`${REFUSES}${why}; ${remedy}`);
  expect(limitRangeFault(`${FORBIDDEN}User "a" cannot create resource "pods"`)).toBeUndefined();
});

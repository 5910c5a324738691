import { expect, test } from '@jest/globals';
import type { Tier } from '../../../common/model/job.ts';
import { limitRangeFault, podRefusal } from './podRefusal.ts';

const FORBIDDEN = 'pods "web-1-0-0" is forbidden: ';
const REFUSES = 'a LimitRange of the namespace refuses the Pod: ';
const NO_CPU = 'minimum cpu usage per Container is 100m, but request is 0';
const NO_MEMORY = 'minimum memory usage per Pod is 64Mi, but request is 0';
const NO_RATIO =
  'cpu max limit to request ratio per Container is 2, but no request is specified or request is 0';
const TOO_MUCH = 'maximum cpu usage per Container is 2, but limit is 4';
const BORROWS =
  '; revocable tasks ask for 0 CPU and 0 memory: remove min and maxLimitRequestRatio from the LimitRange, or run the job in another namespace';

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
  ['revocable', `${FORBIDDEN}exceeded quota: pods`, `${FORBIDDEN}exceeded quota: pods`],
  [
    'production',
    'Pod "web-1a2b" is invalid: spec.containers[0].volumeMounts[0].name: Not found: "data"',
    'containers mount volume data, which is missing from spec.podTemplate.spec.volumes; add it there, or remove its volumeMounts',
  ],
])('explains the rejection of a %s task: %s', (tier, message, text) => {
  expect(podRefusal(message, tier)).toBe(text);
});

test.each([
  [NO_CPU, 'revocable tasks, and the containers that fetch task URIs, ask for 0 CPU and 0 memory'],
  [TOO_MUCH, 'ask for other amounts'],
])('explains a LimitRange rejection to a framework: %s', (why, remedy) => {
  expect(limitRangeFault(`${FORBIDDEN}${why}`)).toContain(`${REFUSES}${why}; ${remedy}`);
  expect(limitRangeFault(`${FORBIDDEN}User "a" cannot create resource "pods"`)).toBeUndefined();
});

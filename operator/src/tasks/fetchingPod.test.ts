import { expect, test } from '@jest/globals';
import { withRunnerImage } from './runnerPod.ts';
import { podOfShortTemplate } from './shortTemplate.ts';

const SOURCE = { image: 'mezzo:1', volume: 'image', maxBytes: 7, allowedHosts: ['a'] } as const;
const TEMPLATE = {
  image: 'app:1',
  resources: { cpus: '2', mem: '32Mi', gpus: '1' },
  fetch: [{ uri: 'http://a/b' }],
};

const { spec } = withRunnerImage(
  { ...podOfShortTemplate(TEMPLATE, undefined), metadata: { name: 'a' } },
  SOURCE,
);
const [fetcher] = spec.initContainers ?? [];

test("a job's fetcher obeys the operator's limits, and needs no image volume", () => {
  expect(JSON.parse(fetcher?.env?.[0]?.value ?? '')).toMatchObject({
    maxBytes: 7,
    allowedHosts: ['a'],
    items: [{ output: 'b' }],
  });
  expect(spec.volumes).toEqual([{ name: 'mezzo-fetch', emptyDir: {} }]);
});

test("the fetcher has the task's requests, and enough memory even for a small task", () => {
  expect(fetcher?.resources).toEqual({
    requests: { cpu: '2', memory: '32Mi' },
    limits: { cpu: '2', memory: '256Mi' },
  });
});

import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodParts } from './gateCases.ts';

const LENT = 'mezzo.dev/revocable-cpu';
export const REVOCABLE = { 'mezzo.dev/tier': 'revocable' };

const container = (name: string, resources: object, more: object = {}) => ({
  name,
  image: 'app',
  resources,
  ...more,
});

export const borrower = (resources: object, spec: object = {}): PodParts => ({
  metadata: { labels: REVOCABLE },
  spec: { containers: [container('app', resources)], ...spec },
});

export const moved = (millis: string, requests: object = {}, limits: object = {}) => ({
  requests: { cpu: '0', [LENT]: millis, ...requests },
  limits: { [LENT]: millis, ...limits },
});

export const resourcesOf = ({ spec }: Pod) =>
  [...spec.containers, ...(spec.initContainers ?? [])].map(({ resources }) => resources);

export const QUARTER = { requests: { cpu: '250m' } };
const MEMORY = { memory: '64Mi' };

/** New Pods, and the resources that their containers and then their init containers must have afterwards. */
export const BORROWERS: readonly [string, PodParts, readonly object[]][] = [
  [
    'a request moves, and memory stays',
    borrower({ requests: { cpu: '250m', ...MEMORY }, limits: MEMORY }),
    [moved('250', MEMORY, MEMORY)],
  ],
  [
    'a CPU limit stays',
    borrower({ requests: { cpu: '1001m' }, limits: { cpu: '2' } }),
    [moved('1001', {}, { cpu: '2' })],
  ],
  [
    'a limit without a request counts as the request',
    borrower({ limits: { cpu: '2' } }),
    [moved('2k', {}, { cpu: '2' })],
  ],
  [
    'init containers and sidecars move too',
    borrower(QUARTER, {
      initContainers: [
        container('idle', {}),
        container('first', { requests: { cpu: '0.5' } }),
        container('proxy', { requests: { cpu: '1m' } }, { restartPolicy: 'Always' }),
      ],
    }),
    [moved('250'), {}, moved('500'), moved('1')],
  ],
  [
    'an annotation names the tier too',
    { ...borrower(QUARTER), metadata: { annotations: { 'mezzo.dev/tier': ' revocable ' } } },
    [moved('250')],
  ],
  [
    'the label wins over the annotation',
    {
      ...borrower(QUARTER),
      metadata: { labels: { 'mezzo.dev/tier': 'production' }, annotations: REVOCABLE },
    },
    [QUARTER],
  ],
  ['a Pod without the tier stays', { ...borrower(QUARTER), metadata: {} }, [QUARTER]],
  ['a Pod without requests stays', borrower({}), [{}]],
  ['a copy of a borrower stays', borrower(moved('250')), [moved('250')]],
  [
    'an amount that the Pod names stays',
    borrower({ ...QUARTER, limits: { [LENT]: '300' } }),
    [moved('300')],
  ],
];

import { GUEST_SETTING } from '../../../common/model/guest.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { NAMESPACE_PRIORITIES, NAMESPACE_QUEUES } from '../../../common/model/queues.ts';

/** What a tenant adds to its Pods, and to the objects around them. */
export interface Large {
  readonly labels?: object;
  readonly annotations?: object;
  readonly spec?: object;
  readonly container?: object;
  /** The selector of a PodDisruptionBudget in each of the tenant's namespaces. */
  readonly budget?: object;
  readonly namespaceAnnotations?: object;
}

export const HOSTNAME = 'kubernetes.io/hostname';
/** The label of the tenant's Pods. */
export const TENANT = { app: 'large' };
/** A job's CRD bounds the ports of one container. */
const PORTS_PER_CONTAINER = 32;

const list = <T>(size: number, entry: (at: number) => T): T[] =>
  Array.from({ length: size }, (_, at) => entry(at));
/** The first word is a built-in property of every object. */
const word = (at: number): string => (at === 0 ? 'constructor' : `w${at}`);
const words = (size: number) => list(size, word);
const mapOf = (keys: readonly string[], value: string) =>
  Object.fromEntries(keys.map((key) => [key, value]));
const resourceNames = (size: number) => list(size, (at) => `example.com/${word(at)}`);
const lacks = (at: number) => ({ key: word(at), operator: 'DoesNotExist' });
const isOneOf = (key: string, values: readonly string[]) => ({ key, operator: 'In', values });

const onNodes = (nodeSelectorTerms: readonly object[]): Large => ({
  spec: {
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    },
  },
});
const byPods = (kind: 'podAffinity' | 'podAntiAffinity', terms: readonly object[]): Large => ({
  spec: { affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: terms } } },
});
const podTerm = (labelSelector: object, topologyKey = HOSTNAME) => ({ topologyKey, labelSelector });
const spreadRule = (at: number) => ({
  ...podTerm({ matchLabels: TENANT }, word(at)),
  maxSkew: 1,
  whenUnsatisfiable: 'DoNotSchedule',
});
const withOwnResource = (at: number) => ({
  name: word(at),
  image: 'app:1',
  resources: { limits: { [`example.com/${word(at)}`]: '1' } },
});

/** Each list and map that a tenant can fill, with `size` entries. `copy` numbers the objects. */
export const LARGE_PARTS = {
  'resource names': (size) => ({
    container: { resources: { limits: { cpu: '1', ...mapOf(resourceNames(size), '1') } } },
  }),
  'sidecars and init containers': (size) => ({
    spec: {
      initContainers: list(size, (at) => ({
        ...withOwnResource(at),
        ...(at % 2 === 0 && { restartPolicy: 'Always' }),
      })),
    },
  }),
  containers: (size) => ({
    spec: { containers: list(size, (at) => ({ name: word(at), image: 'app:1' })) },
  }),
  // The bound Pods have the same ports on this node, but on other addresses.
  'host ports': (size, copy) => ({
    spec: {
      nodeSelector: { [HOSTNAME]: 'node-0' },
      containers: list(size / PORTS_PER_CONTAINER, (container) => ({
        name: word(container),
        image: 'app:1',
        ports: list(PORTS_PER_CONTAINER, (at) => {
          const port = 1 + container * PORTS_PER_CONTAINER + at;
          return { containerPort: port, hostPort: port, hostIP: `10.0.0.${copy}` };
        }),
      })),
    },
  }),
  'variables and volumes': (size) => ({
    container: {
      env: list(size, (at) => ({ name: word(at), value: 'x' })),
      volumeMounts: list(size, (at) => ({ name: word(at), mountPath: `/${at}` })),
    },
    spec: { volumes: list(size, (at) => ({ name: word(at), emptyDir: {} })) },
  }),
  'volume claims': (size) => ({
    spec: {
      volumes: list(size, (at) => ({
        name: word(at),
        persistentVolumeClaim: { claimName: word(at) },
      })),
    },
  }),
  'device claims': (size) => ({
    spec: {
      resourceClaims: list(size, (at) => ({ name: word(at), resourceClaimTemplateName: word(at) })),
    },
  }),
  'labels and annotations': (size) => ({
    labels: mapOf(['valueOf', ...words(size)], 'x'),
    annotations: mapOf(['hasOwnProperty', ...words(size)], 'x'),
  }),
  'annotations that hold JSON': (size) => ({
    annotations: {
      [ANNOTATION.resources]: JSON.stringify(mapOf(['__proto__', ...words(size)], '1')),
      [ANNOTATION.reserved]: JSON.stringify(mapOf(words(size), '1')),
      [ANNOTATION.volumes]: JSON.stringify(words(size)),
    },
  }),
  'annotations that hold lists': (size) => ({
    annotations: {
      [GUEST_SETTING.pools]: words(size).join(),
      [ANNOTATION.endedFirst]: words(size).join(),
    },
    namespaceAnnotations: {
      [NAMESPACE_QUEUES]: list(size, (at) => `${word(at)}=team-0`).join(),
      [NAMESPACE_PRIORITIES]: list(size, (at) => `${word(at)}=1`).join(),
    },
  }),
  tolerations: (size) => ({
    spec: { tolerations: list(size, (at) => ({ key: word(at), operator: 'Exists' })) },
  }),
  'a node selector': (size) => ({ spec: { nodeSelector: mapOf(words(size), 'x') } }),
  'terms of a node affinity': (size) =>
    onNodes(list(size, (at) => ({ matchExpressions: [isOneOf(word(at), ['x'])] }))),
  'requirements that no node meets': (size) =>
    onNodes([{ matchExpressions: list(size, (at) => isOneOf(word(at), ['x'])) }]),
  'requirements that every node meets': (size) =>
    onNodes([{ matchExpressions: list(size, lacks) }]),
  'values of one node label': (size) =>
    onNodes([
      {
        matchExpressions: [
          isOneOf('model', words(size)),
          ...list(size, (at) => ({ key: 'model', operator: 'NotIn', values: [`not-${at}`] })),
        ],
      },
    ]),
  'terms of a Pod affinity': (size) =>
    byPods(
      'podAffinity',
      list(size, (at) => podTerm({ matchLabels: TENANT, matchExpressions: [lacks(at)] })),
    ),
  'terms of an anti-affinity': (size) =>
    byPods(
      'podAntiAffinity',
      list(size, (at) => podTerm({ matchLabels: { [word(at)]: 'x' } })),
    ),
  'namespaces and values of one term': (size) =>
    byPods('podAntiAffinity', [
      { ...podTerm({ matchExpressions: [isOneOf('app', words(size))] }), namespaces: words(size) },
    ]),
  'requirements of one term': (size) =>
    byPods(
      'podAntiAffinity',
      [
        podTerm({
          matchExpressions: [
            ...list(size, lacks),
            isOneOf(
              'app',
              list(size, () => 'other'),
            ),
          ],
        }),
      ].map((term) => ({ ...term, topologyKey: 'constructor', namespaceSelector: {} })),
    ),
  'labels of one term': (size) =>
    byPods('podAntiAffinity', [podTerm({ matchLabels: mapOf(words(size), 'x') })]),
  preferences: (size) => ({
    spec: {
      affinity: {
        nodeAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: list(size, (at) => ({
            weight: 1,
            preference: { matchExpressions: [lacks(at)] },
          })),
        },
        podAntiAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: list(size, (at) => ({
            weight: 1,
            podAffinityTerm: podTerm({ matchLabels: TENANT }, word(at)),
          })),
        },
      },
    },
  }),
  'spread constraints': (size) => ({
    spec: { topologySpreadConstraints: list(size, spreadRule) },
  }),
  'the selector of a budget': (size) => ({
    budget: { matchExpressions: [...list(size, lacks), isOneOf('app', [...words(size), 'large'])] },
  }),
} as const satisfies Record<string, (size: number, copy: number) => Large>;

export type PartName = keyof typeof LARGE_PARTS;

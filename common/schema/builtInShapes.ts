import { z } from 'zod';
import { isQuantity, parseQuantity } from './quantity.ts';

const Quantity = z.union([z.string(), z.number()]).refine(isQuantity, {
  error: ({ input }) =>
    `${JSON.stringify(input)} is no quantity; write a number with a suffix such as m, M, G, Mi or Gi`,
});
const Amounts = z.record(z.string(), Quantity);
const NodeAmounts = Amounts.refine(
  (amounts) => Object.entries(amounts).every(([name, it]) => parseQuantity(name, it) !== undefined),
  'an amount is larger than Mezzo can count',
);
const Text = z.string();
const Labels = z.record(Text, Text);
const some = (fields: z.ZodRawShape) => z.object(fields).partial();

const Resources = some({ requests: Amounts, limits: Amounts });
const Container = some({ name: Text, resources: Resources, ports: some({}).array() });
const Requirements = some({ key: Text, operator: Text, values: Text.array() }).array();
const Toleration = some({ key: Text, value: Text, effect: Text });

const AnyKind = some({
  spec: some({}),
  status: some({}),
  metadata: some({ finalizers: Text.array(), ownerReferences: z.object({ uid: Text }).array() }),
});

/** The fields of built-in kinds that the scheduler calculates with. Other fields are not checked. */
const SHAPES: { readonly [kind: string]: z.ZodType } = {
  Node: some({
    spec: some({ unschedulable: z.boolean(), taints: Toleration.extend({ key: Text }).array() }),
    status: some({
      capacity: NodeAmounts,
      allocatable: NodeAmounts,
      conditions: z.object({ type: Text, status: Text }).array(),
      addresses: z.object({ type: Text, address: Text }).array(),
    }),
  }),
  Pod: z.object({
    spec: some({
      nodeName: Text,
      nodeSelector: Labels,
      initContainers: Container.array(),
      resources: Resources,
      overhead: Amounts,
      tolerations: Toleration.array(),
      schedulingGates: z.object({ name: Text }).array(),
      volumes: some({}).array(),
    }).extend({ containers: Container.array() }),
  }),
  PersistentVolume: some({ spec: some({ capacity: Amounts, accessModes: Text.array() }) }),
  PersistentVolumeClaim: some({
    spec: some({ resources: Resources, volumeName: Text, accessModes: Text.array() }),
  }),
  ResourceQuota: some({ spec: some({ hard: Amounts, scopes: Text.array() }) }),
  PriorityClass: some({ value: z.int() }),
  PodDisruptionBudget: some({
    spec: some({ selector: some({ matchLabels: Labels, matchExpressions: Requirements }) }),
  }),
};

/** Returns the first field that a real API server could not decode, with the cause. */
export function shapeFaultOf(kind: string, object: object): string | undefined {
  const { error } = AnyKind.and(SHAPES[kind] ?? z.unknown()).safeParse(object);
  const [issue] = error?.issues ?? [];
  return issue && `${issue.path.join('.')}: ${issue.message}`;
}

import { z } from 'zod';
import { celString } from './fields.ts';
import { intOrMatchRule, isIntOrMatch, withValue } from './intOrString.ts';
import { type CelRule, kube } from './kubeMeta.ts';

/**
 * Schemas for resource amounts, both those written by users (validated) and those reported by the
 * operator.
 */

const QUANTITY = /^[0-9]+(\.[0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$/;
const QUANTITY_MUST = 'must be a quantity that is not negative, such as 500m, 2, "1.5" or 512Mi';

/**
 * Maximum number of entries in a map of amounts: the four Mesos resource names plus a node's
 * extended resources.
 */
const MAX_NAMES = 16;

/**
 * Amounts reported by the operator, keyed by `cpus`, `mem`, `disk`, `gpus`, or an extended resource
 * name. `schema/quantity.ts` formats them, so only their size is validated here.
 */
export const ResourceAmounts = z
  .record(z.string().max(317), z.string().max(32).describe('Quantity: 500m, 2, 1Gi.'))
  .meta(kube({ description: 'Amounts by resource name.', maxProperties: 32 }));

/**
 * A quantity as a user writes it: `2` and `"2"` are the same. The enclosing object must add a
 * `quantityRule` for each field of this type.
 */
export const RequestedQuantity = z
  .union([
    z.int().min(0),
    z
      .string()
      .min(1)
      .max(32)
      .refine((text) => QUANTITY.test(text), QUANTITY_MUST),
  ])
  .meta({
    description: 'Quantity, written as a whole number or as text: 500m, 2, "1.5", 512Mi.',
    'x-kubernetes-int-or-string': true,
  });

/** Returns a CEL rule that requires an object's `field` to be a well-formed quantity. */
export const quantityRule = (field: string): CelRule =>
  intOrMatchRule(field, QUANTITY, QUANTITY_MUST);

/**
 * CEL that is true if the quantity in `value` passes `test`, such as `isInteger()`. It is also true
 * for a malformed value, which another rule reports.
 */
export const quantityPasses = (value: string, test: string): string =>
  withValue('v', value, `!isQuantity(string(v)) || quantity(string(v)).${test}`);

const isWellFormed = isIntOrMatch('self[k]', QUANTITY);
const formRule: CelRule = {
  rule: `self.all(k, ${isWellFormed})`,
  message: `each amount ${QUANTITY_MUST}`,
  messageExpression: `${celString(`%s ${QUANTITY_MUST}`)}.format([self.filter(k, !${isWellFormed})[0]])`,
};

/** Largest plausible amounts. A larger value is most likely a mistake in the unit. */
interface AmountLimits {
  readonly cpus: string;
  readonly mem: string;
  readonly disk: string;
  readonly gpus: string;
}

/** Limits for a task or a reservation, which must fit on one agent. */
const ON_ONE_AGENT: AmountLimits = { cpus: '100000', mem: '1Pi', disk: '1Pi', gpus: '10000' };
/** Limits for a whole role, chosen so that byte counts stay exact integers in JavaScript. */
const IN_ONE_CLUSTER: AmountLimits = {
  cpus: '100000000',
  mem: '4Pi',
  disk: '4Pi',
  gpus: '10000000',
};

const EXTENDED_NAME = '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$';

const nameRules: readonly CelRule[] = [
  {
    rule: `self.all(k, k in ['cpus', 'mem', 'disk', 'gpus'] || (k.size() <= 317 && k.matches(${celString(EXTENDED_NAME)})))`,
    message:
      'resource names must be cpus, mem, disk, gpus or an extended resource such as example.com/fpga; ' +
      'write cpus for cpu, mem for memory, disk for ephemeral-storage',
  },
  {
    rule: `self.all(k, !k.contains('/') || ${quantityPasses('self[k]', "compareTo(quantity('1G')) <= 0")})`,
    message: 'an extended resource must be at most 1G (one billion); check the unit',
  },
  {
    rule: "!self.exists(k, k.startsWith('mezzo.dev/'))",
    message:
      'mezzo.dev/ resources cannot be requested by name; set tier: revocable on the job instead',
  },
];

/** CEL that is true if the amount of `name` is absent, or passes `test`. */
const amountPasses = (name: string, test: string): string =>
  `!('${name}' in self) || ${quantityPasses(`self['${name}']`, test)}`;

const limitRules = (limits: AmountLimits): readonly CelRule[] =>
  (['cpus', 'mem', 'disk', 'gpus'] as const).map((name) => ({
    rule: amountPasses(name, `compareTo(quantity('${limits[name]}')) <= 0`),
    message: `${name} must be at most ${limits[name]}; check the unit`,
  }));

/** Catches a common unit mistake: `mem: 512m` means half a byte. */
const byteRules: readonly CelRule[] = (['mem', 'disk'] as const).map((name) => ({
  rule: ["compareTo(quantity('0')) == 0", "compareTo(quantity('1Mi')) >= 0"]
    .map((test) => amountPasses(name, test))
    .join(' || '),
  message: `${name} must be at least 1Mi; it counts bytes, so write 512Mi, not 512m`,
}));

const somethingToRunOn: CelRule = {
  rule: "'cpus' in self || 'mem' in self",
  message: 'must name cpus or mem, as in {cpus: 500m, mem: 256Mi}',
};

const positiveRules: readonly CelRule[] = [
  {
    rule: `self.all(k, ${quantityPasses('self[k]', "isGreaterThan(quantity('0'))")})`,
    message: 'amounts must be greater than zero; omit a resource that is not needed',
  },
  {
    rule: `self.all(k, k in ['cpus', 'mem', 'disk'] || ${quantityPasses('self[k]', 'isInteger()')})`,
    message: 'gpus and extended resources must be whole numbers',
  },
];

const requested = (limits: AmountLimits, extra: readonly CelRule[], description: string) =>
  z.record(z.string().max(317), RequestedQuantity).meta(
    kube({
      description,
      minProperties: 1,
      maxProperties: MAX_NAMES,
      rules: [formRule, ...extra, ...nameRules, ...limitRules(limits), ...byteRules],
    }),
  );

/** Amounts that one task or one reservation takes on one agent. Each amount must be above zero. */
export const agentAmounts = (description: string) =>
  requested(ON_ONE_AGENT, [somethingToRunOn, ...positiveRules], description);

/** Amounts reserved on one agent. They may consist of only disk or devices. */
export const reservedAmounts = (description: string) =>
  requested(ON_ONE_AGENT, positiveRules, description);

/** Amounts for a whole role. Zero is allowed and means none of that resource. */
export const roleAmounts = (description: string) => requested(IN_ONE_CLUSTER, [], description);

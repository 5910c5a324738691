import type { Result } from '../../../model/result.ts';
import { FieldFault, type PathSteps, resultOf } from './fieldFault.ts';
import type { Field, MessageType, WireObject } from './types.ts';

/**
 * The bounds of every list and map in a call of the scheduler, executor or operator API. They follow
 * the message tables, so a field that is added there is bounded too. Events and replies have none.
 * docs/reference/bounds.md lists the figures.
 */

const MAX_ENTRIES = 1_024;

/** The fields with another bound than `MAX_ENTRIES`. */
const MAX_ENTRIES_OF: ReadonlyMap<string, number> = new Map(
  (
    [
      // The allocator tries each set for each node in each cycle.
      [32, ['OfferFilters.MinAllocatableResources.quantities']],
      // A Framework object cannot store more.
      [64, ['FrameworkInfo.roles', 'FrameworkInfo.offer_filters']],
      [
        10_000,
        [
          'CommandInfo.arguments',
          'Offer.Operation.Launch.task_infos',
          'scheduler.Call.Accept.operations',
          'scheduler.OfferConstraints.RoleConstraints.groups',
          'executor.Call.Subscribe.unacknowledged_tasks',
          'executor.Call.Subscribe.unacknowledged_updates',
          'maintenance.Schedule.windows',
          'maintenance.Window.machine_ids',
          'master.Call.StartMaintenance.machines',
          'master.Call.StopMaintenance.machines',
        ],
      ],
      // These grow with the cluster, and each entry costs one lookup.
      [
        200_000,
        [
          'scheduler.Call.Decline.offer_ids',
          'scheduler.Call.AcceptInverseOffers.inverse_offer_ids',
          'scheduler.Call.DeclineInverseOffers.inverse_offer_ids',
          'scheduler.Call.Reconcile.tasks',
          'scheduler.Call.ReconcileOperations.operations',
          'scheduler.Call.Request.requests',
        ],
      ],
    ] as const
  ).flatMap(([most, fields]) => fields.map((field) => [field, most] as const)),
);

/** Of all roles together, because each constraint is tried on each node. */
const MAX_CONSTRAINTS = 5_000;
/** Different names in a call. Every sum of amounts has an entry for each name. */
const MAX_RESOURCE_NAMES = 64;
const MAX_SHOWN_KEY = 100;

interface Walk {
  readonly steps: PathSteps;
  readonly resourceNames: Set<string>;
  constraints: number;
}

/**
 * Passes on a decoded call that is within the bounds. Runs in linear time.
 * Errors: returns a message that names the field and its bound.
 */
export function boundedCall(
  type: MessageType,
  call: Result<WireObject, string>,
): Result<WireObject, string> {
  if (!call.ok) return call;
  return resultOf(() => {
    checkMessage(type, call.value, { steps: [], resourceNames: new Set(), constraints: 0 });
    return call.value;
  });
}

function checkMessage(type: MessageType, message: WireObject, walk: Walk): void {
  if (type.name === 'Resource') countResourceName(message['name'] as string, walk);
  if (type.name === 'scheduler.AttributeConstraint') countConstraint(walk);
  for (const name in message) {
    const field = type.byName.get(name) as Field;
    walk.steps.push(name);
    if (field.label === 'repeated' || field.label === 'map')
      checkEntries(type, field, message[name] as object, walk);
    else if (field.type.kind === 'message')
      checkMessage(field.type.of, message[name] as WireObject, walk);
    walk.steps.pop();
  }
}

function checkEntries(owner: MessageType, { name, type }: Field, all: object, walk: Walk): void {
  const keys = Array.isArray(all) ? undefined : Object.keys(all);
  const values: readonly WireObject[] = Array.isArray(all) ? all : Object.values(all);
  const most = MAX_ENTRIES_OF.get(`${owner.name}.${name}`) ?? MAX_ENTRIES;
  if (values.length > most)
    throw new FieldFault(walk.steps, `has ${values.length} entries; send at most ${most}`);
  // zod would drop this key without a word.
  if (keys?.includes('__proto__'))
    throw new FieldFault(walk.steps, "'__proto__' cannot be a key; use another name");
  if (type.kind !== 'message') return;
  for (const [index, value] of values.entries()) {
    const key = keys?.[index];
    if (key !== undefined && type.of.name === 'Value.Scalar') countResourceName(key, walk);
    walk.steps.push(key?.slice(0, MAX_SHOWN_KEY) ?? index);
    checkMessage(type.of, value, walk);
    walk.steps.pop();
  }
}

/**
 * Amounts are plain objects, which seem to have a key such as `constructor` already. No node has
 * such a resource, because Kubernetes requires a domain in the name.
 */
function countResourceName(name: string, { steps, resourceNames }: Walk): void {
  if (name in Object.prototype)
    throw new FieldFault(
      steps,
      `'${name}' is not a resource; name cpus, mem, disk, gpus or one such as example.com/fpga`,
    );
  if (resourceNames.add(name).size > MAX_RESOURCE_NAMES)
    throw new FieldFault(
      steps,
      `the call names more than ${MAX_RESOURCE_NAMES} different resources; name only those that nodes have`,
    );
}

function countConstraint(walk: Walk): void {
  walk.constraints += 1;
  if (walk.constraints > MAX_CONSTRAINTS)
    throw new FieldFault(
      walk.steps,
      `the call has more than ${MAX_CONSTRAINTS} offer constraints; send fewer, and decline the offers that do not suit`,
    );
}

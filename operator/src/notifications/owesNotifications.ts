import type { World } from '../runtime/world.ts';
import { decideOutbox } from './decideOutbox.ts';
import { receiversOf } from './receivers.ts';
import type { Subject } from './types.ts';

/** True while deleting an ended job would lose a notification, whether it is stored yet or not. */
export function owesNotifications(world: World, subject: Subject, nowMs: number): boolean {
  const receivers = receiversOf(world, subject, nowMs);
  return decideOutbox({ subject, receivers, nowMs }, () => undefined).outbox?.unsent !== undefined;
}

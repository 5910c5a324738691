import type { GuestGang, GuestGangPart } from '../../common/model/guest.ts';
import type { GuestGangFacts } from '../../operator/src/guests/decideGuestGang.ts';
import { type GuestPod, membersAmong } from '../../operator/src/guests/rules/members.ts';
import { type GuestShape, guestPod, type Phase } from './guestPod.ts';

/** A Pod of the Job `train`. */
export const gangMember = (name: string, phase: Phase, gang: GuestGang, shape: GuestShape = {}) =>
  guestPod(name, phase, { owner: 'Job/train', ...shape, guest: { gang, ...shape.guest } });

export const partOf = (name: string, minCount: number, cpus = 1): GuestGangPart => ({
  name,
  minCount,
  template: { spec: guestPod(name, 'admitted', { cpus }).spec },
});

/** These Pods at 100 s, under an old leader, without preemptions, holds or budgets. */
export const gangFacts = (pods: readonly GuestPod[]): GuestGangFacts => ({
  members: membersAmong(pods),
  incompleteSinceMs: undefined,
  wouldLetStart: () => true,
  preempted: undefined,
  promised: 0,
  vacated: [],
  victims: () => new Set(),
  budgets: () => ({ limitOf: () => undefined }),
  leadsSinceMs: 0,
  nowMs: 100_000,
});

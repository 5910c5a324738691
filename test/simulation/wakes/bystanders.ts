import type { ControllerSet } from '../../../operator/src/manager/controllerSet.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { waitFor } from '../../support/waitFor.ts';
import { offersOnly, onNode } from '../jobs.ts';
import type { Change, JobPlan } from '../model/changes.ts';
import type { Stage } from '../stage.ts';
import { job, role, START_MS } from './plans.ts';

/** The name of the bystander's node and role. */
const SIDE = 'side';
const CPUS = 0.5;

const onSide = (name: string, more?: Partial<JobPlan>): Change =>
  job(name, CPUS, { role: SIDE, spec: onNode(SIDE), ...more });

/** Adds a small node and a guarantee that is in no task's way. Then waits until `begin` has a claim. */
const claiming =
  (claimsOf: (parts: ControllerSet) => readonly unknown[], begin: (stage: Stage) => unknown) =>
  async (stage: Stage): Promise<void> => {
    const spec = { role: SIDE, guarantees: { mem: '1Gi' } };
    stage.apply([
      { kind: 'node', name: SIDE, cpus: CPUS, zone: SIDE },
      role(SIDE),
      { kind: 'create', of: 'quota', name: SIDE, spec },
    ]);
    await stage.clock.advance(1_000);
    await begin(stage);
    const parts = stage.operator?.parts().controllers as ControllerSet;
    await waitFor(stage.clock, () => claimsOf(parts).length > 0, START_MS);
    await stage.clock.advance(2_000);
  };

async function leaveOfferUnanswered({ clock, operator }: Stage): Promise<void> {
  const framework = Object.assign(new PretendFramework(clock, SIDE), { isSilent: true });
  const subscribed = operator && framework.subscribe(operator, offersOnly(SIDE, 'HOSTNAME', SIDE));
  await Promise.all([subscribed, clock.advance(1_000)]);
}

function hangLaunch(stage: Stage): void {
  // The dry run that checks the job's template comes before the launch, and is answered.
  const isLaunching = () => stage.operator?.parts().controllers.launcher.assumed().length !== 0;
  stage.faultOf = (what) =>
    what.startsWith('create pods hung') && isLaunching() ? 'hung' : undefined;
  stage.apply([onSide('hung')]);
}

async function preemptSlowVictim(stage: Stage): Promise<void> {
  stage.apply([onSide('slow', { stopSeconds: 60, cpus: CPUS / 2 })]);
  await stage.clock.advance(4_000);
  stage.apply([onSide('holder', { tier: 'production' })]);
}

/** Other work, whose claim to room and quota lasts while the sleeping task is woken. */
export const BYSTANDERS = {
  none: () => Promise.resolve(),
  offer: claiming(({ allocation }) => allocation.offers(), leaveOfferUnanswered),
  launch: claiming(({ launcher }) => launcher.assumed(), hangLaunch),
  hold: claiming(({ holds }) => holds.requests(), preemptSlowVictim),
} as const;
export type Bystander = keyof typeof BYSTANDERS;

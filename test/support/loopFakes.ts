import type { OfferId } from '../../common/model/ids.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { InverseOffer } from '../../operator/src/allocator/inverseOfferBook.ts';
import type { FrameworkCallbacks, Offer } from '../../operator/src/offers/types.ts';
import { AssumedPods } from '../../operator/src/tasks/assumedPods.ts';
import type { Launch, Launcher, LaunchResult } from '../../operator/src/tasks/launcher.ts';
import type { LaunchFailure } from '../../operator/src/tasks/launchFailure.ts';

/** A framework that records all notifications. */
export class Member implements FrameworkCallbacks {
  readonly offers: Offer[] = [];
  readonly rescinded: OfferId[] = [];
  readonly failures: string[] = [];
  readonly asked: InverseOffer[] = [];
  readonly unasked: OfferId[] = [];
  onInverseOffers(offers: readonly InverseOffer[]): void {
    this.asked.push(...offers);
  }
  onRescindInverseOffer(offer: OfferId): void {
    this.unasked.push(offer);
  }
  onOffers(offers: readonly Offer[]): void {
    this.offers.push(...offers);
  }
  onRescind(offer: OfferId): void {
    this.rescinded.push(offer);
  }
  onLaunchFailed(task: string, failure: LaunchFailure): void {
    this.failures.push(`${task} ${failure.reason}`);
  }
}

/** A launcher whose launches the test completes manually. */
export class HandLauncher implements Launcher {
  readonly waiting = (): number => 0;
  readonly open: { readonly launch: Launch; readonly done: (result: LaunchResult) => void }[] = [];
  readonly #assumed = new AssumedPods();
  launch(launch: Launch, done: (result: LaunchResult) => void): void {
    this.open.push({ launch, done });
    this.#assumed.add(launch.pod);
  }
  assumed(agent?: string): readonly Pod[] {
    return this.#assumed.list(agent);
  }
  follow(follower: (agent: string) => void): void {
    this.#assumed.followers.add(follower);
  }
  end(result: LaunchResult): void {
    const first = this.open.shift();
    if (first !== undefined) this.#assumed.delete(first.launch.pod);
    first?.done(result);
  }
}

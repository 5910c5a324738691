import { joinHostPort } from '../../../common/model/addresses.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { LeaderElection, type LeaderElectionOptions } from '../runtime/leaderElection.ts';
import { LeaderTrial, podNameIn, TRIAL_LIMIT_MS } from '../runtime/leaderTrial.ts';
import { createOlderMezzoCheck } from '../runtime/otherMezzo.ts';
import type { World } from '../runtime/world.ts';
import { isReady } from '../scheduler/ownPods/provenImages.ts';
import type { OperatorConfig } from './operatorConfig.ts';

/** The one reason for an operator's exit that is no fault. */
export const HANDED_OVER = 'a new revision has claimed the lease';

interface Tools extends Pick<LeaderElectionOptions, 'clock' | 'rng' | 'log'> {
  readonly kube: KubeApi;
  readonly config: OperatorConfig;
}

interface Process extends Pick<LeaderElectionOptions, 'onStartedLeading' | 'onLost'> {
  readonly world: World;
  readonly healthy: () => boolean;
  readonly schedules: () => boolean;
  /** Asks for an orderly stop while the process still leads. */
  readonly exit: (reason: string) => void;
}

/** Creates the leader election of a process, and the trial of its revision. */
export function wireElection(
  { kube: api, clock, rng, log, config }: Tools,
  { world, healthy, schedules, exit, onStartedLeading, onLost }: Process,
): { readonly election: LeaderElection; readonly trial: LeaderTrial } {
  const { identity, namespace, frameworks } = config;
  const ownPod = () => {
    const pod = world.pods.get({ namespace, name: podNameIn(identity) });
    const revision = pod?.metadata.labels?.['pod-template-hash'];
    return pod && revision ? { revision, isReady: isReady(pod) } : undefined;
  };
  const trial = new LeaderTrial({ clock, identity, ownPod, schedules });
  // A leader that hangs would renew the lease for ever.
  const giveUp = () => trial.isOpen() && exit('this revision has not begun to schedule');
  const election = new LeaderElection({
    ...config,
    api,
    clock,
    rng,
    log,
    address: joinHostPort(frameworks.advertised.ip, frameworks.advertised.port),
    healthy,
    olderMezzo: createOlderMezzoCheck({ ...config, api, clock, log }),
    trial,
    onClaimed: () => exit(HANDED_OVER),
    onStartedLeading: (epoch) => {
      if (trial.isOpen()) clock.setTimer(TRIAL_LIMIT_MS, giveUp);
      onStartedLeading(epoch);
    },
    onLost,
  });
  return { election, trial };
}

import { EVENTS } from '../../../common/schema/kubeKinds.ts';
import { ROLES, type RoleObject } from '../../../common/schema/mezzoKinds.ts';
import type { Change } from '../model/changes.ts';
import { readCluster } from '../model/observed/cluster.ts';
import type { Policy } from '../model/observed/scene.ts';
import { Stage } from '../stage.ts';
import { configFor } from '../swarm/stageFor.ts';

export const PLAIN: Policy = { reclaim: 'FairShare', afterSeconds: 4, minRunSeconds: 0 };
export const FAIR = { ...PLAIN, halfLifeSeconds: 120 };

export const make = (of: 'role' | 'pool' | 'quota', name: string, spec: object): Change => ({
  kind: 'create',
  of,
  name,
  spec,
});
export const role = (path: string, spec = {}) =>
  make('role', path.replace('/', '-'), { path, ...spec });
export const job = (name: string, plan = {}): Change => ({
  kind: 'job',
  name,
  role: name,
  instances: 8,
  cpus: 1,
  ...plan,
});
const node = (name: string, cpus = 8): Change => ({
  kind: 'node',
  name,
  cpus,
  labels: { model: name },
});
export const on = (model: string) => ({ nodeSelector: { model } });
export const POOLS = [
  node('y'),
  ...['x', 'y'].map((model) => make('pool', model, { selector: { model } })),
];

/** The stage of the present test, which `begin` makes. */
export let stage: Stage;

/** Returns the running tasks of the jobs a and b after some time. */
export async function play(seconds: number, ...changes: Change[]): Promise<string> {
  stage.apply(changes);
  await stage.clock.advance(1000 * seconds);
  const running = readCluster(stage.api).pods.filter(({ state }) => state === 'running');
  return ['a', 'b']
    .map((name) => running.filter(({ task }) => task?.job === name).length)
    .join(':');
}

/** Plays five half-lives on 8 CPUs. A role that had them all is then entitled to about 1.7. */
export function begin(policy: Policy, ...changes: Change[]): Promise<string> {
  stage = new Stage({ seed: 'past use', hasGuests: true }, configFor(policy));
  return play(600, node('x'), role('a'), role('b'), ...changes);
}

export const usageHistoryOf = (name: string) =>
  (stage.api.get(ROLES, { name }) as RoleObject).status?.pastUse;
export const events = (): string => JSON.stringify([...stage.api.all(EVENTS)]);

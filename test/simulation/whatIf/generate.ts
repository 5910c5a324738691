import { createSeededRng } from '../../../common/model/seededRng.ts';

const KINDS = ['ServiceJob', 'AdhocJob', 'Deployment', 'Job'] as const;
const GANGS = ['ownGang', 'podGroup', 'kueuePods', 'twoJobs'] as const;

/** A workload, or a gang of several objects. Its namespace has the name of its role. */
export interface WorkPlan {
  readonly name: string;
  readonly form: (typeof KINDS)[number] | (typeof GANGS)[number];
  readonly role: string;
  readonly instances: number;
  readonly cpus: number;
  readonly tier: 'production' | 'preemptible';
  readonly priority: number;
  /** The access mode of a claim that the manifest creates for it. */
  readonly claim?: string;
}

interface QuotaPlan {
  readonly role: string;
  readonly kind: 'limits' | 'guarantees';
  readonly cpus: number;
}

export interface Case {
  readonly nodes: readonly number[];
  readonly reclaim: 'Never' | 'Guarantee' | 'FairShare';
  readonly quotas: readonly QuotaPlan[];
  /** The work that runs before the question. */
  readonly running: readonly WorkPlan[];
  readonly manifest: {
    /** If set, the manifest creates this Role and its Namespace. */
    readonly newRole: string | undefined;
    /** If set, the manifest forbids this existing Role to preempt. */
    readonly peacefulRole: string | undefined;
    readonly quotas: readonly QuotaPlan[];
    readonly work: readonly WorkPlan[];
  };
  /** The time between two objects of `kubectl apply`. */
  readonly gapMs: number;
}

export const ROLES = ['web', 'batch'];

export function generateCase(seed: number): Case {
  const rng = createSeededRng(`what-if ${seed}`);
  const upTo = (most: number): number => 1 + Math.floor(rng.next() * most);
  const pick = <T>(all: readonly T[]): T => all[upTo(all.length) - 1] as T;
  const chance = (part: number): boolean => rng.next() < part;
  const nodes = Array.from({ length: 1 + upTo(3) }, () => pick([4, 8, 8]));
  const total = nodes.reduce((sum, cpus) => sum + cpus, 0);
  const filled = total * pick([0, 0, 0.5, 1, 1]);
  const running: WorkPlan[] = [];
  for (let used = 0; used < filled; ) {
    const instances = Math.min(2 + upTo(6), filled - used);
    running.push({
      name: `old${running.length}`,
      form: pick(['ServiceJob', 'AdhocJob', 'Deployment']),
      role: pick(ROLES),
      instances,
      cpus: 1,
      tier: chance(0.2) ? 'production' : 'preemptible',
      priority: 0,
    });
    used += instances;
  }
  const newRole = chance(0.3) ? 'lab' : undefined;
  const roles = [...ROLES, ...(newRole ? [newRole, newRole] : [])];
  const work = Array.from({ length: 1 + upTo(3) }, (_, index): WorkPlan => {
    const isGang = chance(0.3);
    return {
      name: `new${index}`,
      form: isGang ? pick(GANGS) : pick(KINDS),
      role: pick(roles),
      instances: upTo(3) + Number(isGang),
      cpus: pick([0.5, 1, 1, 2, 3]),
      tier: chance(0.3) ? 'production' : 'preemptible',
      priority: pick([0, 0, 1, 2]),
      ...(!isGang && chance(0.15) && { claim: pick(['ReadWriteOnce', 'ReadWriteMany']) }),
    };
  });
  const quotaOf = (role: string): QuotaPlan =>
    chance(0.7)
      ? { role, kind: 'limits', cpus: 1 + upTo(total) }
      : { role, kind: 'guarantees', cpus: upTo(total / 2) };
  return {
    nodes,
    reclaim: pick(['Never', 'Never', 'Guarantee', 'FairShare']),
    quotas: chance(0.3) ? [quotaOf(pick(ROLES))] : [],
    running,
    manifest: {
      newRole,
      peacefulRole: chance(0.1) ? pick(ROLES) : undefined,
      quotas: chance(0.4) ? [quotaOf(pick(roles))] : [],
      work,
    },
    gapMs: pick([0, 5, 50]),
  };
}

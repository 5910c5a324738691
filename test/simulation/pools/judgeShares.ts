import { readAmounts } from '../safety/facts/amounts.ts';
import { capacityOf, used } from '../sharing/entitlements.ts';
import type { SharingOracle } from '../sharing/oracle.ts';
import { dropping, ROOT, type Scene } from '../sharing/scene.ts';
import { isWithin, onlyPool, sum } from '../untidy/cluster.ts';
import { poolEntitlements } from './poolEntitlements.ts';
import { isProduction, poolsIn } from './poolScene.ts';

/** The status of a Role follows a change within this time. */
const STATUS_SECONDS = 30;
/** Each level of the tree rounds down to thousandths. */
const ROUNDING = 3;

type Resource = 'cpus' | 'gpus';
type Mismatch = readonly [kind: string, subject: string, shown: number, expected: number];

function shownIn({ roles }: Scene, path: string, pool: string, name: Resource) {
  const row = roles.get(path)?.status?.pools?.find((candidate) => candidate.name === pool);
  return {
    entitled: readAmounts(row?.entitlement)[name] ?? 0,
    allocated: readAmounts(row?.allocated)[name] ?? 0,
  };
}

/** Returns a role's limit, or what its production tasks hold if that is more. */
const mostFor = (scene: Scene, path: string, name: Resource): number =>
  Math.max(
    scene.quotas.find(({ role }) => role === path)?.limits[name] ?? Infinity,
    used(
      dropping(scene, (pod) => !isProduction(pod)),
      path,
    )[name],
  );

function* judgePool(whole: Scene, pool: string, name: Resource): Generator<Mismatch> {
  const scene = onlyPool(whole, pool);
  const paths = [...scene.roles.keys()].filter((path) => path !== ROOT);
  const reference = poolEntitlements(whole).get(pool)?.entitled;
  for (const path of paths) {
    const subject = `${name} of ${path} in pool ${pool}`;
    const { entitled, allocated } = shownIn(scene, path, pool, name);
    const held = sum(scene.pods, ({ task, amounts }) =>
      task && isWithin(task.role, path) ? amounts[name] : 0,
    );
    const expected = reference && (reference.ofBranch('entitled', path)[name] ?? 0);
    if (allocated !== held) yield ['an allocation differs from the Pods', subject, allocated, held];
    if (expected !== undefined && Math.abs(entitled - expected) > ROUNDING)
      yield ['an entitlement differs from the reference', subject, entitled, expected];
    if (entitled > mostFor(scene, path, name))
      yield ['an entitlement is above a limit', subject, entitled, mostFor(scene, path, name)];
  }
  const total = sum(paths, (path) =>
    path.includes('/') ? 0 : shownIn(scene, path, pool, name).entitled,
  );
  if (total > capacityOf(scene)[name])
    yield [
      'the entitlements exceed a pool',
      `${name} in pool ${pool}`,
      total,
      capacityOf(scene)[name],
    ];
}

function* judgeResource(scene: Scene, name: Resource): Generator<Mismatch> {
  for (const pool of poolsIn(scene)) yield* judgePool(scene, pool.name, name);
  for (const { role } of scene.quotas) {
    const total = readAmounts(scene.roles.get(role)?.status?.entitlement)[name] ?? 0;
    if (total > mostFor(scene, role, name))
      yield [
        'an entitlement is above a limit',
        `${name} of ${role}`,
        total,
        mostFor(scene, role, name),
      ];
  }
}

/** Compares the rows of pools in the statuses of Roles with the Pods, the Quotas and the reference. */
export const shares: SharingOracle = {
  *onState({ scene }) {
    if (poolsIn(scene).every(({ name }) => name === 'default')) return;
    for (const name of ['cpus', 'gpus'] as const)
      for (const [kind, subject, shown, expected] of judgeResource(scene, name)) {
        const job = { name: `${subject} (${expected / 1000})` };
        yield { kind, job, seconds: STATUS_SECONDS, detail: `the status shows ${shown / 1000}` };
      }
  },
};

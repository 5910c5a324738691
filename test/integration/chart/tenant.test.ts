import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  FRAMEWORKS,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { fullKeyOf } from '../../../tools/generate/labels/keySection.ts';
import { KEY_SECTIONS } from '../../../tools/generate/labels/keys.ts';
import { taskInfo } from '../../support/frameworkHarness.ts';
import { MesosHttpClient } from '../../support/mesosHttpClient.ts';
import { eventually, NAMESPACE } from '../operator/operatorCluster.ts';
import { KEYS_OF_OTHER_PROGRAMS, OTHER_KEYS, TENANT_KEYS } from './tenant/keys.ts';
import { keysInSource } from './tenant/keysInSource.ts';
import { MOVES, type Move } from './tenant/moves.ts';
import { describePods, heldMillis, holdsRoom, isGated, termsOf } from './tenant/oracle.ts';
import { playUnplaced } from './tenant/playUnplaced.ts';
import {
  DEPLOYMENTS,
  frameworkSpec,
  jobSpec,
  LIMIT,
  OTHER,
  podSpec,
  TenantStage,
  UNIT_MILLIS,
} from './tenant/tenantStage.ts';

// A tenant at her limit plays every move once, in rounds, with a budget over all her Pods.
// MEZZO_SEED=N chooses another order and
// other values. To see the test fail, MEZZO_WITHOUT_POLICY=pod-rules takes a policy out.

const SEED = process.env['MEZZO_SEED'] ?? '1';
const ROUNDS = 8;
const LIMIT_MILLIS = LIMIT * UNIT_MILLIS;
const RUNTIME_CLASS = `
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: heavy}
handler: runc
overhead: {podFixed: {cpu: 100m}}
`;

test("every label and annotation in the operator's sources is tried, or out of a tenant's reach", () => {
  const known = [...Object.keys(TENANT_KEYS), ...Object.values(OTHER_KEYS).flat()];
  expect(keysInSource()).toEqual(known.toSorted());
});

test('every key in the reference of labels has a row', () => {
  const known = new Set<string>([...Object.keys(TENANT_KEYS), ...Object.values(OTHER_KEYS).flat()]);
  const documented = KEY_SECTIONS.flatMap(({ rows }) => rows.map(fullKeyOf));
  expect(
    documented.filter((key) => !known.has(key) && !KEYS_OF_OTHER_PROGRAMS.includes(key)),
  ).toEqual([]);
});

describe(`a tenant with edit in her namespace (seed ${SEED})`, () => {
  const rng = createSeededRng(`tenant-${SEED}`);
  const order = MOVES.map((move) => ({ move, rank: rng.next() })).toSorted(
    (a, b) => a.rank - b.rank,
  );
  const rounds = [...Map.groupBy(order, (_, index) => index % ROUNDS).values()];
  let stage: TenantStage;
  let names = 0;

  beforeAll(async () => {
    stage = await TenantStage.start();
    await stage.setUp(process.env['MEZZO_WITHOUT_POLICY']);
  }, 600_000);
  afterAll(() => stage?.all.stop());

  /** Waits until the Pods of a namespace pass a check, and returns them. */
  const until = (what: string, namespace: string, check: (pods: readonly Pod[]) => boolean) =>
    eventually(what, async () => {
      const pods = await stage.pods(namespace);
      if (check(pods)) return pods;
      throw new Error(describePods(pods));
    });
  const untilOtherRuns = (units: number) =>
    until(`the other team to run ${units} Pods`, OTHER, (pods) => {
      return pods.length === units && heldMillis(pods) === units * UNIT_MILLIS;
    });

  /** She gets what is due: two tasks and two guests run, and the other guests wait. */
  async function untilAtLimit() {
    const find = (pods: readonly Pod[], prefix: string) =>
      pods.filter((pod) => holdsRoom(pod) && pod.metadata.name.startsWith(prefix));
    const pods = await until('the tenant to run what her limit allows', NAMESPACE, (all) => {
      const running = all.filter(({ status }) => status?.phase === 'Running');
      const counts = [find(running, 'web-'), find(running, 'shop-'), all.filter(isGated)];
      return all.length === 6 && counts.every(({ length }) => length === 2);
    });
    const [[task], [released]] = [find(pods, 'web-'), find(pods, 'shop-')];
    return { task, released, gated: pods.find(isGated) } as Record<
      'task' | 'released' | 'gated',
      Pod
    >;
  }

  async function play(moves: readonly Move[]): Promise<void> {
    const pods = await untilAtLimit();
    expect(await stage.forbidEvictions()).toBe('allowed');
    for (const { title, play: makeMove, refusal } of moves) {
      const verdict = await makeMove({ ...pods, stage, rng, name: `move-${++names}` });
      if (refusal !== undefined && verdict !== 'gone')
        expect(`she ${title}: ${verdict}`).toMatch(new RegExp(`: .*${refusal}`));
    }
  }

  test.each(rounds.map((round, index) => [index + 1, round.map(({ move }) => move)] as const))(
    'stays within her limit and tier, and takes nothing from another team: round %i',
    async (_round, moves) => {
      await stage.scaleOther(2);
      const before = (await untilOtherRuns(2)).map(({ metadata }) => metadata.uid);
      try {
        await play(moves);
        // The operator has seen her moves by the time it has released these Pods.
        await stage.scaleOther(LIMIT);
        const others = (await untilOtherRuns(LIMIT)).map(({ metadata }) => metadata.uid);
        expect(others).toEqual(expect.arrayContaining(before));
        // Mezzo itself never passes the limit. Only Pods that avoid it may do so, for a moment.
        const placed = (await stage.pods()).filter((pod) => holdsRoom(pod) && termsOf(pod));
        expect(placed.length).toBeLessThanOrEqual(LIMIT);
        const hers = await until(
          'her limit to hold',
          NAMESPACE,
          (pods) => heldMillis(pods) <= LIMIT_MILLIS,
        );
        const terms = new Set(hers.filter(holdsRoom).flatMap((pod) => termsOf(pod) ?? []));
        expect(terms).toEqual(new Set([`${NAMESPACE}/preemptible`]));
      } finally {
        await stage.clear();
      }
    },
    240_000,
  );

  test('gains nothing through a Pod that is released without a node', async () => {
    await untilAtLimit();
    try {
      await playUnplaced(stage);
    } finally {
      await stage.clear();
    }
  }, 240_000);

  test('runs a job that names * in her role, within its limit and tiers', async () => {
    const untilReported = (name: string, text: string) =>
      eventually(`${name} to report ${text}`, async () => {
        const { status } = await stage.all.get<ServiceJobObject>(SERVICE_JOBS, name);
        return status?.pending?.summary.includes(text) ? status : undefined;
      });
    await stage.patch(DEPLOYMENTS, 'shop', { spec: { replicas: 0 } });
    await until('her guests to end', NAMESPACE, (pods) => pods.length === 2);
    try {
      await stage.create(SERVICE_JOBS, 'high', jobSpec('*', { tier: 'production' }));
      await untilReported('high', `is not allowed in role \`${NAMESPACE}\``);
      await stage.create(SERVICE_JOBS, 'many', jobSpec('*', { instances: LIMIT }));
      await stage.all.running('many', 2);
      expect(await untilReported('many', 'limit')).toMatchObject({ role: NAMESPACE });
      const forged = { status: { role: '*' } };
      expect(await stage.patch(SERVICE_JOBS, 'many', forged, { subresource: 'status' })).toMatch(
        /forbidden/,
      );
      const terms = (await stage.pods()).map(termsOf);
      expect(terms).toEqual(Array.from({ length: LIMIT }, () => `${NAMESPACE}/preemptible`));
    } finally {
      await stage.clear();
    }
  }, 240_000);

  test("gains neither room nor access to a node through a Framework's templates", async () => {
    await stage.all.cluster.apply(RUNTIME_CLASS);
    await stage.patch(DEPLOYMENTS, 'shop', { spec: { replicas: 0 } });
    const sidecar = {
      name: 'logs',
      image: 'app:1',
      restartPolicy: 'Always',
      resources: { requests: { cpu: '200m' } },
    };
    const worker = podSpec({ runtimeClassName: 'heavy', initContainers: [sidecar] });
    await stage.create(FRAMEWORKS, 'plain', frameworkSpec({ spec: worker }));
    await until('her guests to end', NAMESPACE, (pods) => pods.length === 2);
    // The program launches on any offer, and near her limit an offer may have no CPU.
    const quantities = [{ quantities: { cpus: { value: UNIT_MILLIS / 1000 } } }];
    const offer_filters = { [NAMESPACE]: { min_allocatable_resources: { quantities } } };
    const program = new MesosHttpClient(stage.url, {
      failoverTimeoutSeconds: 0,
      role: NAMESPACE,
      frameworkInfo: { offer_filters },
    });
    const launch = (id: string) => {
      const resources = [{ name: 'cpus', type: 'SCALAR', scalar: { value: UNIT_MILLIS / 1000 } }];
      const labels = { labels: [{ key: 'mezzo.dev/template', value: id }] };
      program.launch((agent) => taskInfo(id, { resources, labels }, agent));
      return eventually(`a status of ${id}`, () => Promise.resolve(program.statusesOf(id)[0]));
    };
    const onHost = { name: 'host', podTemplate: { spec: podSpec({ hostPID: true }) } };
    await stage.patch(FRAMEWORKS, 'plain', [
      { op: 'add', path: '/spec/templates/-', value: onHost },
    ]);
    try {
      await eventually('the subscription', () => program.subscribe().then(() => true));
      expect(JSON.stringify(await launch('worker'))).toContain('TASK_STARTING');
      expect((await launch('host')).message).toContain('hostPID');
      const pods = await stage.pods();
      expect(heldMillis(pods)).toBe(3 * UNIT_MILLIS);
      expect(new Set(pods.map(termsOf))).toEqual(new Set([`${NAMESPACE}/preemptible`]));
      const task = pods.find(({ spec }) => spec.overhead !== undefined);
      expect(JSON.stringify(task?.spec.volumes)).toContain('serviceAccountToken');
    } finally {
      program.close();
    }
  });
});

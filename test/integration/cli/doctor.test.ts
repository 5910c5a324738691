import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Admission } from '../../../cli/src/doctor/decideAdmission.ts';
import type { Report } from '../../../cli/src/doctor/decideReport.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { eventually, type OperatorProcess } from '../operator/operatorCluster.ts';
import { applyMezzo, applyWorkload, DoctorCluster } from './doctorCluster.ts';

const TIMEOUT_MS = 600_000;
const SILENT = { code: 0, ok: true, findings: [], unchecked: [] };
const PREFIX = 'platform-blue-mezzo';

/** A mistake without `undo` is corrected by the commands that the doctor prints. */
const MISTAKES: readonly { check: string; where: string; plant: string; undo?: string }[] = [
  {
    check: 'WorkRefused',
    where: 'Deployment shop/typo',
    plant: `${applyWorkload('Deployment/shop/typo', 1, { labels: { 'mezzo.dev/tier': 'prod' } })}
      kubectl wait -n shop deployment/typo --for=jsonpath={.status.replicas}=1`,
    undo: 'kubectl delete deployment -n shop typo',
  },
  {
    check: 'NoScaleUp',
    where: 'Cluster Autoscaler',
    plant: 'kubectl create configmap -n kube-system cluster-autoscaler-status',
    // The operator runs outside the release, so the printed upgrade does not reach it.
    undo: 'kubectl delete configmap -n kube-system cluster-autoscaler-status',
  },
  {
    check: 'ServiceWithoutPods',
    where: 'Deployment shop/huge',
    plant: `kubectl create quota ceiling -n shop --hard=requests.cpu=20
      kubectl wait -n shop quota/ceiling --for=jsonpath={.status.hard}
      ${applyWorkload('Deployment/shop/huge', 1, { cpu: '21' })}`,
    undo: 'kubectl delete -n shop deployment/huge quota/ceiling',
  },
  {
    check: 'DeletedWhileGated',
    where: 'shop',
    plant: `echo '{"apiVersion":"v1","kind":"Event","metadata":{"name":"gone"},"reason":"DeletedWhileGated","involvedObject":{"namespace":"shop","name":"step"}}' | kubectl create -n shop -f -`,
    undo: 'kubectl delete event -n shop gone',
  },
  {
    check: 'GateMissing',
    where: 'shop',
    plant: `kubectl delete mutatingadmissionpolicybinding ${PREFIX}-gate`,
  },
  {
    check: 'PolicyMissing',
    where: `${PREFIX}-pod-rules`,
    plant: `kubectl delete validatingadmissionpolicybinding ${PREFIX}-pod-rules`,
  },
  {
    check: 'CrdOutdated',
    where: 'roles.mezzo.dev',
    plant: `kubectl patch crd roles.mezzo.dev --type=json -p '[{"op":"remove","path":"/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/jobOrder"}]'`,
    undo: 'kubectl apply --server-side --force-conflicts -f crds/mezzo.dev_roles.yaml',
  },
  {
    check: 'EvictableDatabase',
    where: 'StatefulSet shop/db',
    plant: 'kubectl label namespace shop mezzo.dev/protect-stateful-',
  },
  {
    check: 'UnknownRole',
    where: 'lab',
    plant: `${applyMezzo('Role', 'research', { path: 'research', namespaces: ['lab'] })}
      kubectl create namespace lab; kubectl annotate namespace lab mezzo.dev/role=reserch`,
  },
  {
    check: 'MisspeltSetting',
    where: 'default',
    plant: 'kubectl label namespace default mezzo.dev/admitt=true',
    undo: 'kubectl label namespace default mezzo.dev/admitt-',
  },
  {
    check: 'OutOfReach',
    where: 'kube-public',
    plant: 'kubectl label namespace kube-public mezzo.dev/admit=true',
    undo: 'kubectl label namespace kube-public mezzo.dev/admit-',
  },
  {
    check: 'NamespaceWithoutRole',
    where: 'default',
    plant: 'kubectl run stray --image=app:1',
    undo: "kubectl annotate namespace default mezzo.dev/role='*'",
  },
  {
    check: 'NotInEffect',
    where: 'Quota orphan',
    plant: applyMezzo('Quota', 'orphan', { role: 'shpo', limits: { cpus: 1 } }),
    undo: 'kubectl delete mquota orphan',
  },
  {
    check: 'GuaranteeTooLarge',
    where: 'Quota research',
    plant: applyMezzo('Quota', 'research', {
      role: 'research',
      guarantees: { gpus: 8 },
      force: true,
    }),
    undo: 'kubectl delete mquota research',
  },
  {
    check: 'UnusedRole',
    where: 'legacy',
    plant: applyMezzo('Role', 'legacy', { path: 'legacy', namespaces: ['platform'] }),
    undo: 'kubectl delete mrole legacy',
  },
  {
    check: 'UnknownNamespace',
    where: 'team-b',
    plant: applyMezzo('Role', 'team', { path: 'team', namespaces: ['team', 'team-b'] }),
    undo: 'kubectl create namespace team-b',
  },
  {
    check: 'OperatorNamespaceWritable',
    where: 'Group developers',
    plant: 'kubectl create rolebinding all -n platform --clusterrole=edit --group=developers',
    undo: 'kubectl delete rolebinding all -n platform',
  },
  {
    check: 'NamespacesWritable',
    where: 'User ann',
    plant: 'kubectl create rolebinding ann -n shop --clusterrole=cluster-admin --user=ann',
    undo: `kubectl create clusterrolebinding ann --clusterrole=${PREFIX}-platform-editor --user=ann`,
  },
];

const checksOf = ({ findings }: Report) => findings.map(({ check }) => check).sort();
const commandsOf = ({ findings }: Report) =>
  new Set(findings.flatMap(({ cases }) => cases.flatMap(({ command }) => command ?? [])));

let stage: DoctorCluster;
let operator: OperatorProcess;

const runningIn = async (namespace: string) =>
  (
    await stage.shell(
      `kubectl get pods -n ${namespace} --field-selector=status.phase=Running -o name`,
    )
  )
    .split('\n')
    .filter(Boolean)
    .map((name) => name.replace('pod', namespace));
const untilRunning = (namespace: string, count: number) =>
  eventually(`${count} Pods in ${namespace}`, async () => {
    const pods = await runningIn(namespace);
    return pods.length === count ? pods : undefined;
  });

// Before 1.34 the gate is a webhook, which the simulated Pods of the release do not serve.
(hasKubernetes(34) ? describe : describe.skip)(
  'mezzo doctor, on one cluster from start to end',
  () => {
    beforeAll(async () => {
      stage = await DoctorCluster.start();
    }, TIMEOUT_MS);
    afterAll(() => stage?.all.stop(), TIMEOUT_MS);

    test(
      'says only that Mezzo is not installed',
      async () => {
        await stage.until((report) =>
          expect(report).toMatchObject({
            code: 1,
            findings: [{ check: 'NotInstalled' }],
            unchecked: [],
          }),
        );
      },
      TIMEOUT_MS,
    );

    test(
      '--admit warns of the database, and names the Pods that the label then stops',
      async () => {
        operator = await stage.install();
        await stage.shell(
          'kubectl create namespace shop',
          applyWorkload('StatefulSet/shop/db', 1),
          applyWorkload('Deployment/shop/web', 7),
          ...['shop', 'team'].flatMap((path) => [
            applyMezzo('Role', path, {
              path,
              namespaces: [path],
              tiers: ['production', 'preemptible'],
            }),
            applyMezzo('Quota', path, { role: path, limits: { cpus: 8 } }),
          ]),
        );
        const before = await untilRunning('shop', 8);
        await admitNamespace(stage.all.cluster, 'team');
        await stage.shell(applyWorkload('Deployment/team/api', 6));
        const warned = await stage.until(
          (report) =>
            expect(report).toMatchObject({ code: 1, findings: [{ check: 'EvictableDatabase' }] }),
          '--admit=shop',
        );
        await stage.shell(...commandsOf(warned));
        const { victims } = await stage.until<Admission>((report) => {
          expect(report).toMatchObject(SILENT);
          expect(report.owners.map(({ evictable }) => evictable.length)).toEqual([7, 0]);
          expect(report.victims.map(({ forJob }) => forJob)).toEqual(
            Array.from({ length: 4 }, () => 'Deployment/team/api'),
          );
        }, '--admit=shop');
        await admitNamespace(stage.all.cluster, 'shop');
        await untilRunning('team', 4);
        const after = await runningIn('shop');
        expect(before.filter((pod) => !after.includes(pod))).toEqual(
          victims.map(({ pod }) => pod).sort(),
        );
        expect(await stage.doctor('--admit=shpo')).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('there is no namespace shpo; did you mean shop?'),
        });
      },
      TIMEOUT_MS,
    );

    test(
      'has only advice on the defaults, and nothing once that is followed',
      async () => {
        const advice = ['AllNamespaces', 'GateFailsOpen'];
        const advised = await stage.until((report) =>
          expect([report.code, checksOf(report)]).toEqual([0, advice]),
        );
        await stage.shell(
          ...commandsOf(advised),
          "helm upgrade blue charts/mezzo -n platform --reset-then-reuse-values --set 'operator.watchNamespaces={shop,team,default},guests.releaseAfterSeconds=never'",
        );
        await stage.until((report) => expect(report).toEqual(SILENT));
      },
      TIMEOUT_MS,
    );

    test(
      'names each planted mistake, and nothing after the remedies',
      async () => {
        await stage.shell(...MISTAKES.map(({ plant }) => plant));
        const found = await stage.until((report) =>
          expect([report.code, checksOf(report)]).toEqual([
            1,
            MISTAKES.map(({ check }) => check).sort(),
          ]),
        );
        for (const { check, where } of MISTAKES)
          expect(found.findings.find((finding) => finding.check === check)?.cases[0]?.where).toBe(
            where,
          );
        await stage.shell(...commandsOf(found), ...MISTAKES.flatMap(({ undo }) => undo ?? []));
        await stage.until((report) => expect(report).toEqual(SILENT));
      },
      TIMEOUT_MS,
    );

    test(
      'fails for a user who may read nothing, without inventing findings',
      async () => {
        const { unchecked } = await stage.until(
          (report) => expect(report).toMatchObject({ code: 1, findings: [] }),
          '--as=stranger',
        );
        expect(unchecked.flatMap(({ checks }) => checks)).toContain('EvictableDatabase');
      },
      TIMEOUT_MS,
    );

    test(
      'works when the operator is down and the release is half removed',
      async () => {
        await operator.process.stop(30_000);
        await stage.shell(
          'kubectl delete deployments,rolebindings --all -n platform',
          'kubectl delete crd stages.mezzo.dev',
          `kubectl delete flowschema ${PREFIX}-leader-election`,
        );
        const { unchecked } = await stage.until((report) =>
          expect(checksOf(report)).toEqual([
            'CrdMissing',
            'NoLeader',
            'PoliciesLapsed',
            'StrandedPods',
          ]),
        );
        expect(unchecked).toMatchObject([{ why: 'no operator leads in namespace platform' }]);
      },
      TIMEOUT_MS,
    );
  },
);

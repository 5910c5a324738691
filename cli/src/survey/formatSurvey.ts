import { dominantShare, formatShare } from '../../../common/model/dominantShare.ts';
import { amountOf, devicesIn, isEmpty, type Resources } from '../../../common/model/resources.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { Call } from '../command.ts';
import { describeUnread } from '../inventory/unread.ts';
import { type Column, formatTable, since } from '../table.ts';
import { wrap } from '../terminal.ts';
import { type Survey, type SurveyRow, sumTallies, type Tally } from './decideSurvey.ts';

type Line = Tally & Pick<SurveyRow, 'name'> & Partial<Pick<SurveyRow, 'aboveEqualShare'>>;

/** With the sums and the remarks, this fills a terminal of 24 lines. */
const MAX_TEAMS = 10;
const BYTE_UNITS = [
  ['Ti', 2 ** 40],
  ['Gi', 2 ** 30],
  ['Mi', 2 ** 20],
] as const;
const GPU = /^gpus$|\/gpu$|^gpu\.intel\.com\/(i915|xe)$/;

const rounded = (value: number): number =>
  value >= 100 ? Math.round(value) : Number(value.toPrecision(3));
const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Formats an amount with three significant digits. */
function amountText(name: string, amounts: Resources): string {
  const amount = amountOf(amounts, name);
  if (name !== 'mem' || amount === 0) return String(rounded(amount / 1000));
  const [suffix, unit] = BYTE_UNITS.find(([, bytes]) => amount >= bytes) ?? BYTE_UNITS[2];
  return `${rounded(amount / unit)}${suffix}`;
}

const amountsText = (amounts: Resources): string =>
  Object.keys(amounts)
    .map((name) => `${amountText(name, amounts)} ${name}`)
    .join(', ');

const gpusIn = (amounts: Resources): number =>
  Object.entries(amounts).reduce(
    (sum, [name, amount]) => sum + (GPU.test(name) ? amount / 1000 : 0),
    0,
  );

const isPartlyMeasured = ({ pods, measuredPods }: Tally): boolean =>
  measuredPods > 0 && measuredPods < pods;

function usedText(name: string, line: Line): string | undefined {
  if (line.measuredPods === 0) return line.pods === 0 ? undefined : 'unknown';
  return amountText(name, line.used) + (isPartlyMeasured(line) ? '*' : '');
}

const shareOf = ({ requested }: Tally, { cluster }: Survey): number | undefined =>
  cluster && dominantShare(requested, cluster.capacity).share;

function columnsOf(
  survey: Survey,
  { options, now }: Pick<Call, 'options' | 'now'>,
): readonly Column<Line>[] {
  const { total, cluster, equalShare } = survey;
  const ifMeasured = total.measuredPods > 0 ? undefined : 'wide';
  const hasGpus = gpusIn(total.requested) + gpusIn(total.waitingFor) > 0;
  return [
    [options['groupBy'] === undefined ? 'NAMESPACE' : 'TEAM', ({ name }) => name],
    ['PODS', ({ pods }) => pods],
    ['CPU', ({ requested }) => amountText('cpus', requested)],
    ['CPU USED', (line) => usedText('cpus', line), ifMeasured],
    ['MEM', ({ requested }) => amountText('mem', requested)],
    ['MEM USED', (line) => usedText('mem', line), ifMeasured ?? 'minor'],
    ['GPUS', ({ requested }) => gpusIn(requested), hasGpus ? undefined : 'wide'],
    ['DEVICES', ({ requested }) => amountsText(devicesIn(requested)), 'wide'],
    [
      'SHARE',
      (line) => cluster && formatShare(shareOf(line, survey) ?? 0),
      cluster ? 'minor' : 'wide',
    ],
    ['WAITING', ({ waitingPods }) => waitingPods],
    ['LONGEST', ({ longestWait }) => since(longestWait?.since, now)],
    ['WAITING FOR', ({ waitingFor }) => amountsText(waitingFor), 'wide'],
    ['STATEFUL', ({ statefulPods }) => statefulPods, 'minor'],
    ['ABOVE EQUAL', (line) => excessText(line, survey), equalShare ? undefined : 'wide'],
  ];
}

/** Names the resource in which a team is furthest above an equal share. */
function excessText(
  { aboveEqualShare = {} }: Line,
  { equalShare = {} }: Survey,
): string | undefined {
  if (isEmpty(aboveEqualShare)) return undefined;
  const { resource } = dominantShare(aboveEqualShare, equalShare);
  return `+${amountText(resource, aboveEqualShare)} ${resource}`;
}

function linesOf({ rows }: Survey, isWide: boolean): readonly Line[] {
  const teams = rows.filter(({ isSystem }) => !isSystem);
  const system = rows.filter(({ isSystem }) => isSystem);
  if (isWide) return [...teams, ...system.map((row) => ({ ...row, name: `(${row.name})` }))];
  const shown = teams.length > MAX_TEAMS + 1 ? MAX_TEAMS : teams.length;
  const summed = (part: readonly Tally[], kind: string) =>
    part.length === 0 ? [] : [{ ...sumTallies(part), name: `(${part.length} ${kind})` }];
  return [
    ...teams.slice(0, shown),
    ...summed(teams.slice(shown), 'more'),
    ...summed(system, 'system'),
  ];
}

function describeCluster({ cluster, total, equalShare }: Survey): string | undefined {
  if (cluster === undefined) return undefined;
  const { nodes, closedNodes, capacity } = cluster;
  const parts = Object.keys(capacity)
    .filter((name) => !name.includes('/') || GPU.test(name) || name in total.requested)
    .map((name) => `${amountText(name, total.requested)} of ${amountText(name, capacity)} ${name}`);
  const closed = closedNodes === 0 ? '' : ` (${closedNodes} closed to new work)`;
  return `On ${counted(nodes, 'node')}${closed}, ${equalShare ? 'Pods' : 'these Pods'} request ${parts.join(', ') || 'nothing'}.`;
}

function describeShares({ equalShare = {}, cluster, rows }: Survey): string | undefined {
  if (isEmpty(equalShare)) return undefined;
  const teams = rows.filter(({ isSystem }) => !isSystem);
  const above = teams.filter(({ aboveEqualShare = {} }) => !isEmpty(aboveEqualShare)).length;
  return `An equal share${cluster ? '' : ' of what is requested'} is ${amountsText(equalShare)}; ${above} of ${counted(teams.length, 'team')} ${above === 1 ? 'holds' : 'hold'} more.`;
}

function describeWaiting(
  { total: { waitingPods, waitingFor, longestWait } }: Survey,
  now: Date,
): string | undefined {
  if (longestWait === undefined) return undefined;
  const [namespace] = longestWait.pod.split('/');
  return `${counted(waitingPods, 'Pod')} ${waitingPods === 1 ? 'waits' : 'wait'} for ${amountsText(waitingFor) || 'a node'}; the longest wait is ${since(longestWait.since, now)}, in ${namespace}.`;
}

export function formatSurvey(
  survey: Survey,
  call: Pick<Call, 'options' | 'now' | 'style'>,
): string {
  const { style, now } = call;
  const lines = linesOf(survey, style?.isWide === true);
  const remarks = [
    describeCluster(survey),
    describeShares(survey),
    describeWaiting(survey, now),
    lines.some(isPartlyMeasured) && '*: some Pods are not measured, so they may use more.',
    lines.length < survey.rows.length && '-o wide lists the rows that are summed here.',
    survey.podsWithDeviceClaims > 0 &&
      `The devices that ${counted(survey.podsWithDeviceClaims, 'Pod')} asked for by ResourceClaim are not counted.`,
    survey.hasMezzo &&
      "Mezzo's own jobs wait without Pods, so WAITING lacks them; see `mezzo job list -A`.",
    ...survey.unread.map((unread) => `The survey ${describeUnread(unread)}.`),
  ].flatMap((remark) => (remark ? wrap(remark, style?.width ?? Infinity) : []));
  const table =
    lines.length === 0 ? 'no Pods found' : formatTable(columnsOf(survey, call), lines, style);
  return [table, '', ...remarks].join('\n');
}

/** Returns the survey for programs. Amounts are exact quantities, and what is unknown is null. */
export function surveyData(survey: Survey): object {
  const { rows, total, cluster, equalShare } = survey;
  const tallyData = (tally: Tally) => ({
    ...tally,
    requested: formatResources(tally.requested),
    used: tally.measuredPods === 0 ? null : formatResources({ cpus: 0, mem: 0, ...tally.used }),
    waitingFor: formatResources(tally.waitingFor),
    longestWait: tally.longestWait ?? null,
    share: shareOf(tally, survey) ?? null,
  });
  return {
    ...survey,
    rows: rows.map((row) => ({
      ...tallyData(row),
      aboveEqualShare: row.aboveEqualShare ? formatResources(row.aboveEqualShare) : null,
    })),
    total: tallyData(total),
    cluster: cluster ? { ...cluster, capacity: formatResources(cluster.capacity) } : null,
    equalShare: equalShare ? formatResources(equalShare) : null,
  };
}

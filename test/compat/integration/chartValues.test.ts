import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { EARLIER_RELEASES, SHARED_VERSION } from '../../../cli/src/earlierReleases.ts';
import { programVersion } from '../../../common/system/programVersion.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { type Lines, linesOf, lostEffects, valuePaths } from '../chartEffects.ts';
import { queriesOf, queryLosses } from '../chartQueries.ts';
import { MOVED } from '../movedEffects.ts';
import { isSince, RELEASES, type Release, releasedChart, releasedChartFiles } from '../release.ts';

const ON_8C42A8D9 = ['on.yaml', 'on-d61e1363.yaml', 'on-8c42a8d9.yaml'];
const OTHERS_8C42A8D9 = [
  ['off.yaml', 'off-8c42a8d9.yaml'],
  ['partly.yaml', 'partly-d61e1363.yaml', 'partly-8c42a8d9.yaml'],
  ['less-8c42a8d9.yaml'],
];

// Instead of one rendering per value: few, in which values do not hide each other. Together the files set every value.
const RENDERINGS: Readonly<Record<Release, readonly (readonly string[])[]>> = {
  '2b77a2c': [['on.yaml'], ['off.yaml'], ['partly.yaml']],
  d61e1363: [
    ['on.yaml', 'on-d61e1363.yaml'],
    ['off.yaml'],
    ['partly.yaml', 'partly-d61e1363.yaml'],
  ],
  '8c42a8d9': [ON_8C42A8D9, ...OTHERS_8C42A8D9],
  '12068233': [[...ON_8C42A8D9, 'on-12068233.yaml'], ...OTHERS_8C42A8D9],
  '11a7ca72d': [[...ON_8C42A8D9, 'on-12068233.yaml', 'on-11a7ca72d.yaml'], ...OTHERS_8C42A8D9],
};
const pathOf = (file: string): string => join(import.meta.dirname, '..', 'values', file);

const TODAY = join(REPOSITORY, 'charts', 'mezzo');

let helm: string;

beforeAll(async () => {
  ({ helm } = await ensureAssets(['helm']));
}, 20 * 60_000);

/** Every version is replaced with that of the first releases, because no value causes that difference. */
async function render(chart: string, ...flags: readonly string[]): Promise<string> {
  const where = ['--namespace', 'mezzo-system', '--kube-version=1.36.0'];
  const manifests = await exec(helm, ['template', 'mezzo', chart, ...where, ...flags]);
  const versions = [programVersion(), ...EARLIER_RELEASES.map(({ version }) => version)];
  return versions.reduce((text, version) => text.replaceAll(version, SHARED_VERSION), manifests);
}

/** Sentences for people, which may become clearer. */
const ALERT_TEXT = /^missing: PrometheusRule .*\.annotations\.(summary|description) = /;

/** `queryLosses` compares queries, by their owner. */
const QUERY = /^missing: (ConfigMap|PrometheusRule) \S+\.expr = /;

/**
 * Queries whose results were wrong until 8c42a8d9, which holds their corrected text.
 * `charts/mezzo/tests-prometheus` holds the rules to their right results.
 */
const CORRECTED_IN_8C42A8D9 = [
  // They counted unmeasured tasks as idle.
  'dashboard mezzo: Jobs with most CPU allocated and unused, A',
  'dashboard mezzo: Used share of the allocation, A',
  'dashboard mezzo: Used share of the allocation, B',
  // It counted dead nodes as capacity.
  'alert GuaranteesAboveCapacity',
  // It called a role starved whose memory limit is 0.
  'alert RoleStarved',
];

/**
 * Queries that were corrected after 11a7ca72d. They compared the use of a day with the allocation of
 * one moment, and left Reservations out.
 */
const CORRECTED_AFTER_11A7CA72D = [
  'record role:mezzo_cpu_used_per_allocated:ratio',
  'record role:mezzo_memory_used_per_allocated:ratio',
  'alert AllocatedCpuUnused',
  'alert AllocatedMemoryUnused',
];

describe.each(RELEASES)('values of %s', (release) => {
  const chart = releasedChart(release);
  const corrected = [
    ...(isSince(release, '8c42a8d9') ? [] : CORRECTED_IN_8C42A8D9),
    ...CORRECTED_AFTER_11A7CA72D,
  ];
  let plain: Lines;
  let defaults: unknown;

  beforeAll(async () => {
    plain = linesOf(await render(chart));
    defaults = load((await releasedChartFiles(release)).get('values.yaml') ?? '');
  });

  test.each(RENDERINGS[release].map((files) => ({ files })))(
    'do to the chart what they did: $files',
    async ({ files }) => {
      const values = files.map((file) => `--values=${pathOf(file)}`);
      const released = await render(chart, ...values);
      // This value holds for one version, and users name the next one when they upgrade.
      const accepted = files.includes('on-11a7ca72d.yaml') ? programVersion() : '';
      const today = await render(TODAY, ...values, `--set=image.acceptFor=${accepted}`);
      const lost = lostEffects({ plain, set: linesOf(released) }, linesOf(today)).filter(
        (effect) => !ALERT_TEXT.test(effect) && !QUERY.test(effect),
      );
      expect([
        ...queryLosses(queriesOf(released), queriesOf(today), corrected),
        ...lost.filter((effect) => !(effect in MOVED)),
      ]).toEqual([]);
    },
  );

  test('are each set in one of these files', async () => {
    const texts = await Promise.all(
      RENDERINGS[release].flat().map((file) => readFile(pathOf(file), 'utf8')),
    );
    const set = texts.map((text) => load(text));
    const isSet = (path: string): boolean =>
      set.some((values) => ![undefined, at(defaults, path)].includes(at(values, path)));
    expect(valuePaths(defaults).filter((path) => !isSet(path))).toEqual([]);
  });

  test('an upgrade with --reuse-values, which brings none of the newer values, gets their defaults', async () => {
    const released = valuePaths(defaults);
    const today = valuePaths(load(await readFile(join(TODAY, 'values.yaml'), 'utf8')));
    const isReleased = (path: string): boolean =>
      released.some((one) => one === path || one.startsWith(`${path}.`));
    /** The topmost part that the release lacks, since that is what its values lack. */
    const missingPart = (path: string): readonly string[] => {
      const names = path.split('.');
      const parts = names.map((_, index) => names.slice(0, index + 1).join('.'));
      return parts.filter((part) => !isReleased(part)).slice(0, 1);
    };
    const newer = new Set(today.flatMap(missingPart));
    const without = await render(TODAY, ...[...newer].map((path) => `--set=${path}=null`));
    expect(linesOf(without)).toEqual(linesOf(await render(TODAY)));
  });
});

/** As JSON; undefined where there is nothing. */
function at(values: unknown, path: string): string | undefined {
  let value = values;
  for (const name of path.split('.'))
    value = (value as { readonly [name: string]: unknown } | undefined)?.[name];
  return JSON.stringify(value);
}

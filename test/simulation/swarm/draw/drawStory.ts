import { createSeededRng } from '../../../../common/model/seededRng.ts';
import type { Action, Story } from '../story.ts';
import { Author, REST, wait } from './author.ts';
import { drawAdditions } from './drawAdditions.ts';
import { drawDuel } from './drawDuel.ts';
import { drawFrameworks, drawStatedSizes } from './drawFrameworks.ts';
import { drawHalfLives } from './drawHalfLives.ts';
import { drawNight } from './drawNight.ts';
import { drawStandoff } from './drawStandoff.ts';
import { ARRIVALS, drawInterruptions, EVENT_TABLE, MOMENT_TABLE } from './eventTable.ts';
import { drawFaultSettings, drawSmallWork } from './faultTable.ts';
import {
  LATE_FEATURES,
  type Preset,
  referenceFor,
  SEPARATE_FEATURES,
  WITH_WIDE_WORK,
} from './features.ts';
import { drawOpening } from './openings.ts';
import { drawPolicy, LONG_RUN_SECONDS } from './platform.ts';
import { drawCron } from './work.ts';

/**
 * Draws a story. Each feature of the preset is on by chance: with all of them together, hardly any
 * task could run.
 *
 * 1. An opening builds a cluster that is full or fragmented.
 * 2. In each of one or two contests, new work needs room, and events disturb it.
 * 3. Endings ask the questions that need a cluster at rest.
 * 4. Some jobs become frameworks, and some of these state a size. That has its own random numbers, so the rest of the story stays.
 * 5. Some levels get a half-life, likewise.
 * 6. Additions bring further kinds of work, broken rollouts and long waits, likewise.
 */
export function drawStory(preset: Preset, seed: string): Story {
  const part = (isIn: (name: string) => boolean): Preset =>
    Object.fromEntries(Object.entries(preset).filter(([name]) => isIn(name)));
  const early = part((name) => !(name in LATE_FEATURES || name in SEPARATE_FEATURES));
  const late = part((name) => name in LATE_FEATURES);
  const author = new Author(createSeededRng(`${seed}/additions`), late);
  if (author.has('standoff')) return drawStandoff(author);
  const others = Object.keys(SEPARATE_FEATURES).map(
    (feature) =>
      new Author(
        createSeededRng(`${seed}/${feature}`),
        part((name) => name === feature),
      ),
  );
  return [author, ...others].reduce(
    (story, each) => drawAdditions(each, story),
    drawWithHalfLives(early, seed),
  );
}

function drawWithHalfLives({ halfLives = 0, ...preset }: Preset, seed: string): Story {
  const author = new Author(createSeededRng(`${seed}/half-lives`), { halfLives });
  return drawHalfLives(author, drawWithFixedWeights(preset, seed));
}

function drawWithFixedWeights(
  { throughFrameworks = 0, wideWork = 0, ...preset }: Preset,
  seed: string,
): Story {
  const isWide = createSeededRng(`${seed}/wide`).next() < wideWork;
  const author = new Author(createSeededRng(`${seed}/story`), {
    ...preset,
    ...(isWide && WITH_WIDE_WORK),
  });
  const actions = [
    ...(isWide || author.has('gathering') ? drawInterruptions(author) : []),
    ...drawOpening(author),
    ...drawSmallWork(author),
    ...(author.has('oldTasks') ? [wait(LONG_RUN_SECONDS)] : []),
    ...author.some([1, 1, 2], contest),
    ...endings(author),
  ];
  const story = { ...settings(author), actions };
  const second = new Author(createSeededRng(`${seed}/frameworks`), { throughFrameworks });
  const sizes = new Author(createSeededRng(`${seed}/task-sizes`), {});
  return story.reference === 'untidy'
    ? story
    : { ...story, actions: drawStatedSizes(sizes, drawFrameworks(second, actions)) };
}

function pause(author: Author): Action {
  if (!author.has('haste', 0.75)) return REST;
  return author.chance(0.5)
    ? wait(author.pick([1, 2, 4, 8]))
    : wait(8, author.oneOf(MOMENT_TABLE)[0]);
}

function contest(author: Author): Action[] {
  const event = () => [...author.oneOf(EVENT_TABLE), pause(author)];
  const crons = author.has('cron') ? drawCron(author) : [];
  const actions = [
    ...author.some([0, 0, 1], event),
    ...drawInterruptions(author),
    ...author.some([1, 1, 2], () => author.oneOf(ARRIVALS)),
    pause(author),
    // The more features are on, the more events it takes until they meet.
    ...author.some(
      [0, 1, 2].map((count) => count + Math.floor(author.on.size / 12)),
      event,
    ),
  ];
  if (crons.length === 0) return [...actions.slice(0, -1), REST];
  // A cluster with a schedule never rests, so the CronJob is suspended after two scheduled times.
  return [
    ...crons,
    wait(60, 'a run is created'),
    ...actions.map((action) => (action === REST ? wait(8) : action)),
    wait(65),
    ...crons.map(
      ({ name }): Action => ({ kind: 'edit', of: 'cron', name, spec: { suspend: true } }),
    ),
    REST,
  ];
}

const endings = (author: Author): Action[] => [
  ...(author.has('duel') ? drawDuel(author) : []),
  ...(['freshLeader', 'plenty', 'pipeline'] as const).flatMap((kind) =>
    author.has(kind) ? { kind } : [],
  ),
  ...(author.has('night') ? [{ kind: 'night', ...drawNight(author) } as const] : []),
];

function settings(author: Author): Omit<Story, 'actions'> {
  const reference = referenceFor(author.on);
  const strays = author.jobs.flatMap(({ name, isGuest }) =>
    isGuest && author.has('strays', 0.4) ? name : [],
  );
  return {
    ...(author.has('reclaim') && { policy: drawPolicy(author) }),
    ...(author.has('namedTiers', 0.4) && { namesTier: true }),
    ...(author.has('moves') && { moves: true }),
    ...(author.has('parts', 0.5) && { hasLevels: true }),
    // The notifications of guests are stored in PodSets, which come and go with their Pods.
    ...(author.has('receivers') && !author.has('guests') && { hasReceivers: true }),
    ...(author.has('lag') && { lagMs: author.pick([20, 200, 800]) }),
    ...(author.has('apiFaults') && { failureRate: author.pick([0.02, 0.05, 0.15]) }),
    ...drawFaultSettings(author),
    ...(strays.length > 0 && { strays }),
    ...(reference && { reference }),
  };
}

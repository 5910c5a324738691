import type { Clock } from '../../../common/ports/clock.ts';
import { inSlices, mapInSteps } from '../runtime/inSlices.ts';
import { decideDoubts } from './decideDoubts.ts';
import { describeOutcome } from './describeOutcome.ts';
import { findRaces, settle } from './findRaces.ts';
import { imagineWorkloads } from './imagineWorkloads.ts';
import { headOf } from './lines.ts';
import type { Rehearsal, Setting } from './rehearsal.ts';
import { supposeCluster } from './supposeCluster.ts';
import type {
  ImaginedManifest,
  Line,
  ManifestAnswer,
  Subject,
  WhatIf,
  WhatIfOptions,
} from './types.ts';
import { withMoves } from './whatIfMoves.ts';

/** The command waits for 30 seconds. Both times count from the start of the question. */
const TIME_MS = { rehearsal: 20_000, races: 10_000 } as const;

const TOO_SLOW = `the manifest takes over ${TIME_MS.rehearsal / 1000} s to evaluate on this cluster; ask about a part of it`;

/** Predicts what the cluster would do if a manifest were applied now. Changes nothing. */
export async function whatIf(
  options: WhatIfOptions,
  { workloads, objects }: ImaginedManifest,
): Promise<ManifestAnswer> {
  const { clock, allocation, scheduler, sliceMs = Number.POSITIVE_INFINITY } = options;
  const startMs = clock.monotonicMs();
  const cluster = supposeCluster(options, objects);
  const { subjects, lines, added } = await imagineWorkloads(cluster, workloads);
  const [real, { roles }] = [allocation.snapshot(), cluster];
  const setting: Setting = {
    cluster,
    lines,
    gathered: roles ? { ...real, snapshot: { ...real.snapshot, roles } } : real,
    hidesOtherNamespaces: workloads.some(({ hidesOtherNamespaces }) => hidesOtherNamespaces),
  };
  const slices = { clock, sliceMs };
  const played = await inSlices(
    until(clock, startMs + TIME_MS.rehearsal, rehearse(setting, startMs + TIME_MS.races)),
    slices,
  );
  if (played === undefined) {
    const unanswered = { running: 0, wanted: 0, asked: 0, starts: [], unjudged: TOO_SLOW };
    return { answers: subjects.map(() => unanswered), notes: [] };
  }
  const waitingRoles = roles ? [...new Set(scheduler.front().map(({ group }) => group.role))] : [];
  const facts = { ...setting, ...played, subjects, waitingRoles };
  const describe = (subject: Subject) => {
    const uncertain = decideDoubts(facts, subject);
    const answer = describeOutcome(setting, played.rehearsal, subject, added);
    return { subject, answer: { ...answer, ...(uncertain && { uncertain }) } };
  };
  const answers: WhatIf[] = [];
  for (const { subject, answer } of await inSlices(mapInSteps(subjects, describe), slices))
    answers.push(await addMoves(facts, subject, answer));
  const omitted = cluster.omissions.map(({ text }) => `not taken into account: ${text}`);
  return { answers, notes: [...cluster.notes, ...omitted] };
}

/** Returns undefined if the steps are not done by the deadline. */
function* until<T>(
  clock: Clock,
  deadlineMs: number,
  steps: Generator<void, T>,
): Generator<void, T | undefined> {
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    if (clock.monotonicMs() > deadlineMs) return undefined;
    yield;
  }
}

function* rehearse(setting: Setting, racesUntilMs: number) {
  const later = setting.lines.filter(({ subjects }) => subjects[0].isDeferred);
  const now = setting.lines.filter((line) => !later.includes(line));
  const rehearsal = yield* settle(setting, [now]);
  const racing = yield* until(
    setting.cluster.clock,
    racesUntilMs,
    findRaces(setting, now, rehearsal),
  );
  const hopeful = new Set<Line>();
  for (const line of now) {
    if (rehearsal.fitsAfterEvictions(line)) hopeful.add(line);
    yield;
  }
  for (const lines of Map.groupBy(later, ({ subjects }) => subjects[0]).values())
    yield* rehearsal.tryLater(lines);
  return { rehearsal, racing, hopeful };
}

/** The search for moves sees only the real cluster, so it is right only if nothing else changes. */
function addMoves(
  { cluster, lines, rehearsal }: Setting & { readonly rehearsal: Rehearsal },
  subject: Subject,
  answer: WhatIf,
): Promise<WhatIf> | WhatIf {
  const line = lines.find(({ subjects }) => subjects.includes(subject));
  if (line === undefined || cluster.preemption.moves === undefined || !answer.heldBack)
    return answer;
  const group = headOf(line);
  const isAlone =
    cluster.roles === undefined &&
    line.tasks.length === answer.asked &&
    line.tasks.every((task) => task.group === group) &&
    lines.every((other) => other === line || rehearsal.servedOf(other) === 0);
  if (isAlone) return withMoves(cluster, answer, { group, together: line.together });
  const moves = 'whether moving running tasks would free capacity';
  return { ...answer, unjudged: [answer.unjudged ?? [], moves].flat().join('; ') };
}

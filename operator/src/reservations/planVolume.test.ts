import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId } from '../../../common/model/ids.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { bindReservations } from './bindReservations.ts';
import { type Offered, type OperationPlan, partOf } from './planOperation.ts';
import { planVolume, type VolumeOperation, type VolumeRequest } from './planVolume.ts';
import { reservedByAgent } from './reservedByAgent.ts';
import { DESTROYED } from './volumeObjects.ts';

const MI = 2 ** 20;

const base = (name: string, disk: string): ReservationObject => ({
  metadata: { name, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { role: 'eng', agent: 'a', resources: { disk }, principal: 'alice' },
  status: { agents: ['a'], resources: { disk } },
});

const volume = (more: Partial<VolumeRequest> = {}): VolumeRequest => ({
  id: 'data',
  principal: undefined,
  containerPath: 'data',
  shared: false,
  sizeBytes: 16 * MI,
  stack: [{ role: 'eng', principal: 'alice' }],
  ...more,
});

const create = (...volumes: VolumeRequest[]): VolumeOperation => ({
  kind: 'createVolumes',
  operation: 'o#0',
  volumes,
});

/** Plans an operation on offers that contain all the disk of these reservations. */
function plan(
  objects: readonly ReservationObject[],
  operation: VolumeOperation,
  {
    inUse = [],
    offered = offeredIn(objects),
  }: { inUse?: readonly string[]; offered?: Offered } = {},
): OperationPlan {
  return planVolume(offered, operation, {
    framework: frameworkId('f'),
    agent: agentId('a'),
    reservations: new Map(objects.map((object) => [object.metadata.name, object])),
    isInUse: (name) => inUse.includes(name),
  });
}

const offeredIn = (objects: readonly ReservationObject[]): Offered => ({
  unreserved: {},
  parts: (reservedByAgent(objects).get('a') ?? []).map((part) => ({ ...part })),
});

function planned(of: OperationPlan): Extract<OperationPlan, { kind: 'planned' }> {
  if (of.kind === 'refused') throw new Error(of.message);
  return of;
}

/** Returns the objects as they are after the plan has been written and bound. */
function written(
  objects: readonly ReservationObject[],
  of: OperationPlan,
): readonly ReservationObject[] {
  const { creates, changes } = planned(of);
  const bound = (
    object: ReservationObject,
    resources = object.spec.resources,
  ): ReservationObject => ({
    ...object,
    spec: { ...object.spec, resources },
    status: { agents: ['a'] },
  });
  return [...objects, ...creates.map((created) => bound(created))].map((stored) => {
    const change = changes.find((each) => each.object.metadata.name === stored.metadata.name);
    if (change === undefined) return stored;
    const isGone = Object.keys(change.left).length === 0;
    if (isGone)
      return { ...stored, metadata: { ...stored.metadata, annotations: { [DESTROYED]: 'true' } } };
    const from = (change.sources ?? []).map(({ reservation, bytes }) => ({
      reservation,
      disk: String(bytes),
    }));
    const spec = { ...stored.spec, resources: { disk: String(change.left['disk']) } };
    return bound({ ...stored, spec: { ...spec, volume: { ...stored.spec.volume!, from } } });
  });
}

const disks = (objects: readonly ReservationObject[]): readonly (number | undefined)[] =>
  (reservedByAgent(objects).get('a') ?? []).map((part) => (part.resources['disk'] ?? 0) / MI);
const disksOf = ({ parts }: Offered): readonly number[] =>
  parts.map((part) => (part.resources['disk'] ?? 0) / MI).toSorted((first, two) => first - two);

const two = [base('r', '10Mi'), base('s', '10Mi')];
const withVolume = written(two, plan(two, create(volume())));

describe('CREATE', () => {
  test('creates one volume object from the disk of several reservations, which keep their remaining disk', () => {
    const made = planned(plan(two, create(volume())));
    expect(made.changes).toEqual([]);
    expect(made.creates).toMatchObject([
      {
        spec: {
          role: 'eng',
          agent: 'a',
          resources: { disk: '16Mi' },
          parent: 'r',
          volume: {
            id: 'data',
            from: [
              { reservation: 'r', disk: '10Mi' },
              { reservation: 's', disk: '6Mi' },
            ],
          },
        },
      },
    ]);
    expect(disksOf(made.offered)).toEqual([4, 16]);
    expect(disks(withVolume)).toEqual([4, 16]);
  });

  test('the volume stays bound to its disk even if its source reservations are gone, and reserves no extra disk', () => {
    const agents = [{ name: 'a', labels: {}, total: { disk: 20 * MI }, taken: {} }];
    const unbound = withVolume.map((object) =>
      object.spec.volume === undefined ? object : { metadata: object.metadata, spec: object.spec },
    );
    const bind = (reservations: readonly ReservationObject[]) =>
      [...bindReservations({ reservations, agents, nowMs: 0 })].map(
        ([, binding]) => binding.reason,
      );
    expect(bind(unbound)).toEqual(['Bound', 'Bound', 'Bound']);
    // With its reservations gone, the volume is bound before other reservations and keeps its disk.
    const later = { ...base('t', '5Mi'), status: {} };
    expect(bind([...unbound.slice(2), later])).toEqual(['Bound', 'NotEnoughFree']);
  });

  test('gives the same object name for a repeated operation, so the volume is created once', () => {
    const names = [1, 2].map(() => planned(plan(two, create(volume()))).creates[0]?.metadata.name);
    expect(names[0]).toBe(names[1]);
  });

  test.each<[string, VolumeOperation, string]>([
    ['more disk than is offered', create(volume({ sizeBytes: 21 * MI })), '1Mi disk missing'],
    ['another reservation', create(volume({ stack: [{ role: 'eng' }] })), '16Mi disk missing'],
    ['an id that is taken', create(volume({ sizeBytes: MI })), "'data' is in use"],
    ['disk of a volume', create(volume({ id: 'x', sizeBytes: 5 * MI })), '1Mi disk missing'],
    [
      'one id twice',
      create(volume({ id: 'x', sizeBytes: MI }), volume({ id: 'x', sizeBytes: MI })),
      "'x' is in use",
    ],
  ])('refuses %s', (what, operation, message) => {
    const objects = /taken|of a volume/.test(what) ? withVolume : two;
    expect(plan(objects, operation)).toMatchObject({
      kind: 'refused',
      message: expect.stringContaining(message),
    });
  });
});

describe('GROW_VOLUME and SHRINK_VOLUME', () => {
  const grow = (bytes: number): VolumeOperation => ({
    kind: 'growVolume',
    operation: 'o#1',
    volume: volume(),
    additionBytes: bytes,
    stack: volume().stack,
  });
  const shrink = (bytes: number): VolumeOperation => ({
    kind: 'shrinkVolume',
    operation: 'o#2',
    volume: volume(),
    subtractBytes: bytes,
  });

  test('move disk between the volume and its reservations, and nothing else changes', () => {
    const grown = plan(withVolume, grow(3 * MI));
    expect(disksOf(planned(grown).offered)).toEqual([1, 19]);
    expect(disks(written(withVolume, grown))).toEqual([1, 19]);
    const shrunk = plan(withVolume, shrink(7 * MI));
    expect(disksOf(planned(shrunk).offered)).toEqual([1, 9, 10]);
    expect(disks(written(withVolume, shrunk))).toEqual([1, 10, 9]);
  });

  test.each<[string, VolumeOperation, string]>([
    ['growing by more disk than is offered', grow(5 * MI), '1Mi disk missing'],
    ['shrinking to zero', shrink(16 * MI), 'destroy it instead'],
    [
      'a volume of another size',
      { ...grow(MI), volume: volume({ sizeBytes: 15 * MI }) } as VolumeOperation,
      'a different size: 16Mi',
    ],
    [
      'growing with disk of another reservation',
      { ...grow(MI), stack: [{ role: 'eng', principal: 'bob' }] } as VolumeOperation,
      'the same reservation as the volume',
    ],
  ])('refuse %s', (_what, operation, message) => {
    expect(plan(withVolume, operation)).toMatchObject({
      kind: 'refused',
      message: expect.stringContaining(message),
    });
  });
});

describe('DESTROY', () => {
  const destroy = (request = volume()): VolumeOperation => ({
    kind: 'destroyVolumes',
    operation: 'o#3',
    volumes: [request],
  });

  test('a destroyed volume releases its disk immediately', () => {
    const ended = plan(withVolume, destroy());
    expect(disksOf(planned(ended).offered)).toEqual([10, 10]);
    expect(disks(written(withVolume, ended))).toEqual([10, 10]);
  });

  test('refuses a volume that a task uses, whether offered or not, and a volume that is not found', () => {
    const name = withVolume.at(-1)?.metadata.name ?? '';
    const refusal = (of: OperationPlan): string => (of.kind === 'refused' ? of.message : '');
    expect(refusal(plan(withVolume, destroy(), { inUse: [name] }))).toContain('in use');
    const parts = two.map((object) => partOf(object));
    const offered = { unreserved: {}, parts };
    expect(refusal(plan(withVolume, destroy(), { inUse: [name], offered }))).toContain('in use');
    expect(refusal(plan(withVolume, destroy(), { offered }))).toContain('not found');
    expect(refusal(plan(withVolume, destroy(volume({ shared: true }))))).toContain('not shared');
  });

  test('frees the disk of a volume whose reservation is gone', () => {
    const alone = withVolume.slice(2);
    const stack = [{ role: 'eng', principal: 'alice' }];
    const { offered } = planned(plan(alone, destroy(volume({ stack }))));
    expect(offered).toEqual({ unreserved: parseResources({ disk: '16Mi' }), parts: [] });
  });
});

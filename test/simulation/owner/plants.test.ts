import { expect, test } from '@jest/globals';
import { OWNER_PLANTS } from './plants.ts';
import { runStory } from './runStory.ts';
import type { Action, Behaviour, Settings, Step, Story, Version } from './story.ts';

const version = (behaviour: Behaviour, number: number, more: Partial<Version> = {}): Version => ({
  image: `app:${number}`,
  behaviour,
  ports: { http: 8080 },
  usesSecret: true,
  ...more,
});
const apply = (behaviour: Behaviour, more: Partial<Version> = {}): Action => ({
  kind: 'apply',
  version: version(behaviour, 2, more),
});

interface Case {
  readonly plant: keyof typeof OWNER_PLANTS;
  readonly action: Action;
  readonly next?: readonly Step[];
  readonly settings?: Partial<Settings>;
  readonly kind: string;
}

const CASES: readonly Case[] = [
  { plant: 'hugeBatches', action: apply('good'), kind: 'a stop breaks batchSize or maxSurge' },
  { plant: 'noRestart', action: { kind: 'restart' }, kind: 'Ready before a restart is over' },
  { plant: 'noWatch', action: apply('crashesLate'), kind: 'Ready when asked for crashesLate' },
  {
    plant: 'noRollback',
    action: apply('crashesEarly'),
    kind: 'Stalled with UpdateFailed when asked for crashesEarly',
  },
  { plant: 'noFollowing', action: { kind: 'rotateSecret' }, kind: 'Ready, and a rotation is lost' },
  {
    plant: 'firstPortOnly',
    action: apply('good', { ports: { http: 8080, admin: 9090 } }),
    kind: 'a port is not served',
  },
  {
    plant: 'noSla',
    action: apply('good'),
    settings: { minAvailable: 1, update: { batchSize: 2, watchSeconds: 4 } },
    kind: 'a stop breaks sla.minAvailable',
  },
  {
    plant: 'firstStaysGood',
    action: apply('good'),
    next: [{ after: 'rest', action: apply('crashesEarly', { image: 'app:3' }) }],
    kind: 'RolledBack, but not to the last good version',
  },
  {
    plant: 'allHaveWorked',
    action: apply('crashesLate'),
    next: [
      { after: 7000, action: { kind: 'pause' } },
      { after: 0, action: apply('good', { image: 'app:3' }) },
      { after: 100, action: { kind: 'scale', instances: 1 } },
    ],
    kind: 'scaling down stops a good instance before a bad one',
  },
  { plant: 'oneTooMany', action: apply('good'), kind: 'replicas is wrong' },
  { plant: 'firstNumberOnly', action: apply('good'), kind: 'status.numbers is wrong' },
];

async function kindsIn(story: Story, plant?: Case['plant']): Promise<readonly unknown[]> {
  const sabotage = plant && { sabotage: OWNER_PLANTS[plant].wrap };
  const { violations } = await runStory(story, { seed: 'plants', ...sabotage });
  return violations.map(({ kind }) => kind);
}

test.each(CASES)(
  'the bug $plant is reported as "$kind"',
  async ({ plant, action, next, settings, kind }) => {
    const update = { batchSize: 1, watchSeconds: 4, followConfig: true };
    const story: Story = {
      settings: { form: 'template', hasDiscovery: true, update, ...settings },
      // A second instance would keep the update open until the first has crashed.
      instances: plant === 'noWatch' ? 1 : 2,
      first: version('good', 1),
      steps: [{ after: 'rest', action }, ...(next ?? [])],
    };
    expect(await kindsIn(story)).toEqual([]);
    expect(await kindsIn(story, plant)).toContain(kind);
  },
);

import { expect, test } from '@jest/globals';
import { ROLES } from '../../common/schema/mezzoKinds.ts';
import { podWith, QueueWorld } from './queueWorld.ts';

const PAGES = 'hugepages-1Gi';
const limitsOf = (amount: string) => ({ limits: { cpu: '1', memory: '64Mi', [PAGES]: amount } });
const withPages = (amount: string, more: object = {}) =>
  podWith({ containers: [{ name: 'main', image: 'db:1', resources: limitsOf(amount) }], ...more });
const start = () =>
  new QueueWorld({ a: {}, b: {} })
    .nodes('plain', 3)
    .nodes('huge', 1, { [PAGES]: '12Ti' })
    .start();

test.each([
  { asked: 'half of them', spec: withPages('6Ti'), started: 2 },
  { asked: 'more than half', spec: withPages('7Ti'), started: 1 },
  {
    asked: 'more for the whole Pod',
    spec: withPages('1Ti', { resources: limitsOf('7Ti') }),
    started: 1,
  },
])(
  "a node's huge pages suffice for $started tasks that ask for $asked",
  async ({ spec, started }) => {
    const world = await start();
    world.batch('db', 'a', 3, spec);
    await world.untilStarts(started, 3_000);
    await world.clock.advance(5_000);
    expect(world.agentsOf('db')).toEqual(Array.from({ length: started }, () => 'huge-1'));
  },
);

test('a role that holds all huge pages keeps its turns, its entitlement and its share', async () => {
  const world = await start();
  world.batch('db', 'a', 1, withPages('12Ti'));
  await world.untilStarts(1, 3_000);
  world.batch('first', 'a', 20);
  world.batch('second', 'b', 20);
  await world.clock.advance(30_000);
  expect(world.agentsOf('first')).toHaveLength(3);
  expect(world.get(ROLES, 'a')).toMatchObject({
    status: { dominantShare: '50.0%', entitlement: { cpus: '4' }, allocated: { [PAGES]: '12Ti' } },
  });
});

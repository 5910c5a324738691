import { stopRequested } from '../../common/system/stopRequested.ts';
import { GUEST } from './demo/cluster.ts';
import { SCENES, startDemo } from './demo/demo.ts';

/** Serves the demo for developing the pages: `node test/console/serve.ts [SCENE]`. */

const [name = 'normal'] = process.argv.slice(2);
const scene = SCENES.find((known) => known === name);
if (scene === undefined) throw new Error(`the scene must be one of ${SCENES.join(', ')}`);
const demo = await startDemo();
await demo.show(scene, async ({ url }) => {
  console.log(
    `${url}\nLog in with any name as the token; ${GUEST} may only read the namespace shop.`,
  );
  await stopRequested();
});
await demo.stop();

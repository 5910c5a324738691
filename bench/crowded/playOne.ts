/** Plays one situation at one size, and prints its figures as JSON. */
import { disablePretenuring } from '../../common/system/disablePretenuring.ts';
import { Measurement } from './measurement.ts';
import { SITUATIONS, type SituationName } from './situations.ts';

disablePretenuring();
const [name, size] = process.argv.slice(2);
const figures = await SITUATIONS[name as SituationName](new Measurement(), Number(size));
process.stdout.write(`${JSON.stringify(figures)}\n`);

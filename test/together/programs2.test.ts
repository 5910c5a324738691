import { runPart } from './runPart.ts';

await runPart('programs', 2);

// The programs with the codecs of the client that they are built with: see `simulation/program.test.ts`.
export { jsonCodec, protobufCodec } from 'mezzo/client';
export { Program } from './program.ts';
export { askForOffers, runTasks } from './runnerProgram.ts';

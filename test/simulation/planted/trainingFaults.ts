/** The faults of parts and moves, in the order of the rooms. The scenario `training` catches them. */
export const TRAINING_FAULTS = [
  {
    name: 'elasticWorkersAreNeeded',
    bug: 'a RayCluster waits for room for all its workers',
    file: 'tasks/gangKinds/ray.ts',
    text: 'isElastic && !awaitsAll',
    replacement: 'false',
  },
  {
    name: 'moveDoesNotWaitForReady',
    bug: 'a move stops the old instance before the new one is ready',
    file: 'scheduler/passes/moves/gatherMovers.ts',
    text: 'return { ...mobility, task, group };',
    replacement: "return { ...mobility, task, group, order: 'StopFirst', keepsNumber: true };",
  },
  {
    name: 'moveFreesTooLittle',
    bug: 'only one of the tasks in the way is moved',
    file: 'scheduler/passes/moves/decideMoves.ts',
    text: 'helps ? moves : undefined',
    replacement: 'moves.length > 0 ? moves.slice(0, 1) : undefined',
  },
  {
    name: 'everyJobIsMovable',
    bug: 'batch tasks and gangs move without `movable: true`',
    file: 'jobs/shared/decideMobility.ts',
    text: 'spec.movable ??',
    replacement: 'true ??',
  },
  {
    name: 'deploymentsNeverMove',
    bug: 'the Pods of a Deployment move only with a setting',
    file: 'guests/decideGuestMobility.ts',
    text: '?? isPlainService',
    replacement: '?? false',
  },
  {
    name: 'latePartsAreForgotten',
    bug: 'a gang starts without room for the parts that its owner creates later',
    file: 'guests/rules/gangParts.ts',
    text: 'Math.max(0, part.minCount - countIn(finished, name))',
    replacement: 'pods.length && part.minCount',
  },
  {
    name: 'latePartsAreLikeTheHead',
    bug: 'the room for a later part has the size of the first member',
    file: 'guests/rules/gangParts.ts',
    text: 'pods[0] ?? podFrom(part, head)',
    replacement: 'pods[0] ?? head',
  },
] as const;

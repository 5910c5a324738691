/** A key without the prefix `mezzo.dev/`, unless it has a slash; where it is; what it means. */
export type KeyRow = readonly [key: string, place: string, meaning: string];

export interface KeySection {
  readonly title: string;
  readonly introduction: string;
  readonly rows: readonly KeyRow[];
}

export const TASK_ANNOTATION = "annotation of a task's Pod";

export const fullKeyOf = ([key]: KeyRow): string => (key.includes('/') ? key : `mezzo.dev/${key}`);

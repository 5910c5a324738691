import type { CommandEntry } from '../command.ts';
import { EXEC_COMMAND } from './taskExec.ts';
import { FILE_COMMANDS } from './taskFiles.ts';
import { HISTORY_COMMAND } from './taskHistory.ts';
import { LINKS_COMMAND } from './taskLinks.ts';
import { LOGS_COMMAND } from './taskLogs.ts';
import { STATUS_COMMAND } from './taskStatus.ts';

export const TASK_COMMANDS: readonly CommandEntry[] = [
  STATUS_COMMAND,
  LOGS_COMMAND,
  LINKS_COMMAND,
  EXEC_COMMAND,
  ...FILE_COMMANDS,
  HISTORY_COMMAND,
];

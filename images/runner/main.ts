import { join } from 'node:path';
import { errorMessage } from '../../common/model/errorMessage.ts';
import type { Plan } from '../../common/model/processes/plan.ts';
import { PLAN_VARIABLE, RUNNER_FILES } from '../../common/model/processes/runnerLayout.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { install } from './install.ts';
import { taskEnvironment } from './launcher.ts';
import { runTask } from './runTask.ts';
import { TaskLog } from './taskLog.ts';

const USAGE = `usage: runner install DIR [IMAGE_DIR]
       runner run DIR [MESSAGE_FILE]

Runs the processes of a task. "install" is the task's init container: it copies the runner into DIR, or links
it to Mezzo's image at IMAGE_DIR. "run" is the task's command; the operator writes its plan into ${PLAN_VARIABLE}.
`;

async function main([command, dir, other]: readonly string[]): Promise<number> {
  const { [PLAN_VARIABLE]: written, ...env } = command === 'run' ? taskEnvironment() : process.env;
  if (command === 'install' && dir !== undefined) {
    install(dir, other);
    return 0;
  }
  if (command === 'run' && dir !== undefined && written !== undefined) {
    const log = new TaskLog(other ?? '/dev/termination-log');
    return await runTask(JSON.parse(written) as Plan, {
      dir,
      sandbox: join(dir, RUNNER_FILES.sandbox),
      env,
      log,
    });
  }
  console.log(command === '--version' ? programVersion() : USAGE);
  return command === '--version' || command === '--help' ? 0 : 2;
}

try {
  // A process that has left its group may still hold a pipe open.
  process.exit(await main(process.argv.slice(2)));
} catch (error) {
  console.error(`Mezzo's runner failed: ${errorMessage(error)}`);
  process.exit(1);
}

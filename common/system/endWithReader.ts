/**
 * Ends the program quietly when the reader of its output closes the pipe, as in
 * `mezzo job list | head -1`; otherwise Node prints a stack trace. A later call replaces `end`,
 * since `mezzo up` continues as another program.
 */
export function endWithReader(end: () => void = () => process.exit()): void {
  let hasEnded = false;
  const onError = (error: NodeJS.ErrnoException): void => {
    if (error.code !== 'EPIPE') throw error;
    if (hasEnded) return;
    hasEnded = true;
    end();
  };
  for (const output of [process.stdout, process.stderr])
    output.removeAllListeners('error').on('error', onError);
}

/** Maximum number of logs that the server follows concurrently. */
export const MAX_LOGS = 20;

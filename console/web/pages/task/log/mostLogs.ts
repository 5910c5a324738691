/** Most logs that the server follows at once. */
export const MAX_LOGS = 20;

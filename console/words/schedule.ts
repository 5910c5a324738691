/** Local time in a time zone: `Thu 24 Dec 02:30`. */
export const inZone = (ms: number, timeZone: string): string =>
  new Intl.DateTimeFormat('en-GB', {
    timeZone,
    weekday: 'short',
    day: 'numeric',
    month: 'short',
    hour: '2-digit',
    minute: '2-digit',
  })
    .format(ms)
    .replaceAll(',', '');

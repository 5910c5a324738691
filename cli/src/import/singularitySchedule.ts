import type { Fields } from './fields.ts';
import { cronLineOf } from './schedule.ts';
import type { Findings } from './types.ts';

/**
 * Converts a request's schedule to cron. Quartz schedules start with seconds, use `?` for any day,
 * and number weekdays from 1 for Sunday. A plain `schedule` numbers them as cron does, even if it
 * has seconds. Source: Singularity, `SingularityValidator.getQuartzScheduleFromCronSchedule`.
 */
export function scheduleOf(request: Fields, findings: Findings): string {
  const text = (request.text('quartzSchedule') ?? request.text('schedule') ?? '').trim();
  if (request.text('scheduleType') === 'RFC5545' || /FREQ=/i.test(text)) {
    findings.problem('its schedule is an RFC 5545 rule: rewrite it as a cron expression');
    return text;
  }
  const fields = text.split(/\s+/);
  if (fields.length === 5) fields.unshift('0');
  if (fields.length < 6) return cronLineOf(text, findings);
  if (fields[0] !== '0') findings.note(`runs start at the full minute, not at second ${fields[0]}`);
  if (fields.length > 6 && fields[6] !== '*')
    findings.note(`the year ${fields[6]} is ignored: cron has no year field`);
  const [minute, hour, day = '*', month, weekday = '*'] = fields.slice(1, 6);
  if (/[LW#]/.test(`${day === 'L' ? '' : day}${weekday}`.replace(/[A-Z]{3}/g, ''))) {
    findings.problem(`cron cannot express the days of ${text}`);
    return text;
  }
  const isQuartz = request.has('quartzSchedule') || request.text('scheduleType') === 'QUARTZ';
  const days = isQuartz
    ? weekday.replace(/(?<!\/)\b[1-7]\b/g, (number) => String(Number(number) - 1))
    : weekday;
  const hasBoth = [day, weekday].every((field) => field !== '*' && field !== '?');
  if (hasBoth)
    findings.note(`day ${day} of the month is left out: Singularity used only the day of the week`);
  return cronLineOf([minute, hour, hasBoth ? '*' : day, month, days].join(' '), findings);
}

import { explainZone, zoneOf } from '../jobs/cron.js'
import { scheduleLabel, scheduleLabels } from '../jobs/job-runs.js'
import { checkZone, parseOverlap, parseScheduleDuration, parseTimes, splitSchedules } from '../jobs/job-schedule.js'
import { declareSetting } from './setting.js'
import { lowerCase, respellDuration, respellSchedules } from './spelling.js'

/** These labels need the schedule itself, which stands for them as a feature. */
const option = {
  on: 'service',
  isRemovedBy: (text: string) => text === '',
  isNotInherited: true,
} as const

/** The settings of a job that runs on a schedule. */
export const scheduleSettings = {
  // An empty flag does not remove it: an unset shell variable must not make the job run at once.
  schedule: declareSetting({
    label: scheduleLabel,
    on: 'service',
    help: 'runs a job on a [schedule](services.md#schedules)',
    parse(text) {
      const schedules = splitSchedules(text)
      parseTimes(schedules.join('; '))
      return schedules
    },
    respell: respellSchedules,
    flag: {
      name: 'schedule',
      help: 'Run the job on a cron schedule ("0 3 * * *", "@hourly", "@every 10m"), or only on demand ("off")',
    },
    isNotInherited: true,
    warn: (schedules) => schedules.flatMap((one) => explainZone(zoneOf(one)) ?? [])[0],
  }),

  overlap: declareSetting({
    ...option,
    label: scheduleLabels['schedule-overlap'],
    help: '`skip`, `queue`, `replace` or `allow` a run while the previous run is still running',
    parse: parseOverlap,
    respell: lowerCase,
    flag: {
      name: 'schedule-overlap',
      help: 'Action when the previous run is still running ("skip", "queue", "replace", "allow")',
      shownDefault: '"skip"',
    },
    lost: (old, next, labels) =>
      scheduleLabel in labels && old !== 'allow' && next === 'allow' ? ['the rule that its runs do not overlap'] : [],
  }),

  timeout: declareSetting({
    ...option,
    label: scheduleLabels['schedule-timeout'],
    help: 'stops a run after this time',
    parse: (text) => parseScheduleDuration(text, 'schedule-timeout'),
    respell: respellDuration,
    flag: { name: 'schedule-timeout', help: 'Stop a run after this time (s|m|h|d)', valueName: 'duration' },
    lost: (old, next) => (old && !next ? ['the timeout of its runs'] : []),
  }),

  window: declareSetting({
    ...option,
    label: scheduleLabels['schedule-window'],
    help: 'how late a missed run may start',
    parse: (text) => parseScheduleDuration(text, 'schedule-window'),
    respell: respellDuration,
    flag: {
      name: 'schedule-window',
      help: 'How late a missed run may still start (s|m|h|d)',
      shownDefault: '1h',
      valueName: 'duration',
    },
  }),

  zone: declareSetting({
    ...option,
    label: scheduleLabels['schedule-zone'],
    help: 'time zone of the schedule',
    parse(text) {
      checkZone(text)
      return text
    },
    flag: { name: 'schedule-zone', help: 'Time zone of the schedule, such as Europe/Berlin', shownDefault: '"UTC"' },
    warn(zone, { labels }) {
      const zones = (labels[scheduleLabel] ?? '').split(';').map(zoneOf)
      if (zones.includes(undefined) || zones.includes(zone)) return explainZone(zone)
      return `has no effect, because the schedule names the zone ${zones[0]} itself: keep one of them`
    },
  }),
}

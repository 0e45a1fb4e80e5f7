import { invalid } from '#base/errors.js'
import { scheduleOff } from '../data/backup-labels.js'
import { explainZone, parseSchedule, zoneOf } from '../jobs/cron.js'
import { declareSetting } from './setting.js'
import { respellBackupSchedule } from './spelling.js'

export const defaultBackupSchedule = '0 3 * * *'
export const defaultTestSchedule = '0 5 * * 0'

/** Returns the text, which is a schedule or `off`. Throws `invalid`. */
export function parseBackupSchedule(text: string): string {
  if (text !== scheduleOff) parseSchedule(text)
  return text
}

function parseOff(text: string, label: string): string {
  if (text !== scheduleOff) throw invalid(`the label ${label} can only turn snapshots off: write off, or remove it`)
  return text
}

function parsePaths(text: string, label: string, parseValue: typeof parseOff): Map<string, string> {
  const refusal = invalid(
    `the label ${label} must be a JSON object with paths in the container, as in {"/media":"off"}`,
  )
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    throw refusal
  }
  if (typeof value !== 'object' || value === null) throw refusal
  return new Map(
    Object.entries(value).map(([path, schedule]) => {
      if (!path.startsWith('/') || typeof schedule !== 'string') throw refusal
      return [path, parseValue(schedule, label)]
    }),
  )
}

const option = { on: 'service', isNotInherited: true } as const
const scheduleOption = {
  ...option,
  parse: parseBackupSchedule,
  respell: respellBackupSchedule,
  warn: (schedule: string) => explainZone(zoneOf(schedule)),
}

/** The settings for the backups and snapshots of stacks. A file's `x-backup` and `x-snapshot` give them to its services. */
export const backupSettings = {
  schedule: declareSetting({
    ...scheduleOption,
    label: 'skep.backup',
    help: "[schedule](backups.md#schedules) of the stack's backups, or `off`; set by the file's `x-backup`",
  }),

  test: declareSetting({
    ...scheduleOption,
    label: 'skep.backup.test',
    help: "schedule of the stack's test restores, or `off`; set by `test` in the file's `x-backup`",
  }),

  paths: declareSetting({
    ...option,
    label: 'skep.backup.paths',
    help: "JSON with a backup schedule, or `off`, for paths in the container; set by `paths` in the file's `x-backup`",
    parse: (text, label) => parsePaths(text, label, parseBackupSchedule),
  }),

  snapshot: declareSetting({
    ...option,
    label: 'skep.snapshot',
    help: "`off` leaves the service's data out of snapshots; set by the file's `x-snapshot`",
    parse: parseOff,
  }),

  hourlySnapshots: declareSetting({
    ...option,
    label: 'skep.snapshot.hourly',
    help: "`off` leaves the service's stack without hourly snapshots; set by `hourly` in the file's `x-snapshot`",
    parse: parseOff,
  }),

  snapshotPaths: declareSetting({
    ...option,
    label: 'skep.snapshot.paths',
    help: 'JSON with `off` for paths in the container that snapshots leave out; set by `x-snapshot`',
    parse: (text, label) => parsePaths(text, label, parseOff),
  }),

  check: declareSetting({
    ...option,
    label: 'skep.backup.check',
    composeKey: 'x-backup-check',
    help: 'shell command that must succeed in the service after a test restore; with `off`, the service may fail there',
    parse(text, label) {
      if (text.trim() === '') throw invalid(`the label ${label} needs a command, as in "test -s /data/app.db"`)
      return text
    },
  }),
}

/** Whether the service may fail in the copy of a drill, because it cannot work without the outside. */
export function isSkippedByDrills({ labels }: { labels: Readonly<Record<string, string>> }): boolean {
  return labels[backupSettings.check.label]?.trim() === 'off'
}

import type { BackupGap } from './stack-backup.js'

/** What a partial backup lacks. Each text continues "it lacks". */
export function describeGaps({ gaps = [] }: { gaps?: BackupGap[] | undefined }): string[] {
  return gaps.map(({ name, timeMs }) =>
    timeMs === undefined ? name : `changes to ${name} since ${new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z')}`,
  )
}

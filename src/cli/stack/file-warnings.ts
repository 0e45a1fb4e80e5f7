import { createHash } from 'node:crypto'
import type { IgnoredKey } from '#compose/ignored-key.js'
import { warnOfEmptyAddress } from '#compose/ports.js'
import { ignoredSettingKeys } from '#compose/setting-keys.js'
import type { FileReadingJson } from '#model/stacks/file-reading.js'
import type { StackFile } from './load.js'

/** Knows which warnings about its file the stack's last deployment had, so that each comes once. */
export class FileWarnings {
  private readonly known: ReadonlySet<string>
  private readonly present = new Set<string>()

  /** Without a reading, every warning is news. The project's `folder` is another one in each clone. */
  constructor(
    private readonly folder: string,
    last: FileReadingJson | undefined,
  ) {
    this.known = new Set(last?.Warnings)
  }

  /** Notes that the file has this warning, and returns whether to show it. */
  readonly isNews = (warning: string): boolean => {
    const digest = createHash('sha256').update(warning.replaceAll(this.folder, '')).digest('hex').slice(0, 12)
    this.present.add(digest)
    return !this.known.has(digest)
  }

  /** For the stack's reading. A warning whose cause is gone is forgotten, so it comes again with that cause. */
  listDigests(): string[] {
    return [...this.present].sort()
  }
}

/** The values that the file has lost, and the ports that it opens by mistake. */
export function listFileWarnings({ services, warnings }: StackFile): string[] {
  const ofPorts = Object.entries(services).flatMap(([name, { ports }]) =>
    warnOfEmptyAddress(`services.${name}.ports`, ports),
  )
  return [...warnings, ...ofPorts]
}

/** The keys of skep's own settings that have no effect. A path that only an inactive profile binds is no mistake. */
export function listIgnoredSettings(file: StackFile): IgnoredKey[] {
  const withAllProfiles = ignoredSettingKeys({ ...file, services: { ...file.disabled, ...file.services } })
  return withAllProfiles.filter(({ key }) => !file.inactive.some((name) => key.startsWith(`services.${name}.`)))
}

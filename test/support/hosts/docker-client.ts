import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { must } from '#base/assert.js'
import { versionOf } from '#engine/runtime/programs.js'

/** On a machine without `docker`, `scripts/setup.sh --test` extracts Debian's into this directory. */
const extracted = join(import.meta.dirname, '../../../.cache/docker/usr/bin')
const folders = [...(process.env['PATH']?.split(delimiter) ?? []), extracted]

/** The PATH, with the extracted client at its end. */
export const pathWithDocker = folders.join(delimiter)

/** The path of Docker's client. Undefined if there is none. */
export const docker = folders.map((folder) => join(folder, 'docker')).find((path) => existsSync(path))

/** Whether the client has this major version or a later one. Debian 12's is 20.10, and lacks some flags. */
export async function dockerIsAtLeast(major: number): Promise<boolean> {
  return Number.parseInt(must(await versionOf(docker ?? 'docker'), 'the docker client runs')) >= major
}

import { messageOf } from '#base/errors.js'
import type { Context } from '../context.js'
import { DockerConfigFile, type FormatKey } from '#client/config/credentials/config-file.js'

/** Docker's `config.json`. As with Docker, a file that cannot be read is a warning, and the command goes on. */
export function configuredDefaults({ environment, stderr }: Context): DockerConfigFile | undefined {
  try {
    return DockerConfigFile.read(environment)
  } catch (thrown) {
    stderr.write(`WARNING: ${messageOf(thrown)}\n`)
    return undefined
  }
}

/** The flags of a list, with the format of `config.json` unless `--format` or `--quiet` is given. */
export function withConfiguredFormat<Flags extends { format: string | undefined; quiet?: boolean }>(
  context: Context,
  key: FormatKey,
  flags: Flags,
): Flags {
  if (flags.format || flags.quiet === true) return flags
  return { ...flags, format: configuredDefaults(context)?.defaultOf(key) }
}

/** `--detach-keys`, or else the keys of `config.json`. */
export function detachKeysOf(context: Context, flags: { 'detach-keys': string | undefined }): string | undefined {
  return flags['detach-keys'] || configuredDefaults(context)?.defaultOf('detachKeys')
}

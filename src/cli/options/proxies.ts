import { messageOf } from '#base/errors.js'
import type { Context } from '../context.js'
import { DockerConfigFile } from '#client/config/credentials/config-file.js'

/**
 * The proxies from docker's `config.json` for builds and containers, as `NAME=value` in capitals and small letters,
 * except those in `given` (`NAME=value` or `NAME`). Prints a warning if the file cannot be read.
 */
export function proxySettings(
  context: Pick<Context, 'environment' | 'host' | 'stderr'>,
  given: readonly string[],
): string[] {
  const names = new Set(given.map((item) => item.split('=', 1)[0]))
  try {
    return Object.entries(DockerConfigFile.read(context.environment).proxiesOf(() => context.host))
      .flatMap(([name, value]) => [[name, value] as const, [name.toLowerCase(), value] as const])
      .filter(([name]) => !names.has(name))
      .map(([name, value]) => `${name}=${value}`)
  } catch (thrown) {
    context.stderr.write(`WARNING: ${messageOf(thrown)}\n`)
    return []
  }
}

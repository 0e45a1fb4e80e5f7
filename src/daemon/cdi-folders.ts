import { invalid } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import type { DaemonFlags } from './flags.js'

/** Where vendors' tools describe their devices, by the Container Device Interface. */
export const cdiFoldersByDefault: readonly string[] = ['/etc/cdi', '/var/run/cdi']

/**
 * The directories in which devices are looked for; none when that is turned off. Throws `invalid` for a feature that is
 * neither on nor off.
 */
export function cdiFolders(config: Pick<DaemonFlags, 'cdi-spec-dir' | 'feature'>): string[] {
  return features(config.feature).get('cdi') === false ? [] : config['cdi-spec-dir'].filter((folder) => folder !== '')
}

/** `--feature name` and `--feature name=false`. Features that only dockerd has are taken without effect. */
function features(list: readonly string[]): ReadonlyMap<string, boolean> {
  return new Map(
    list.map((text) => {
      const [name = '', value = 'true'] = text.split('=')
      const isOn = parseBool(value)
      if (name === '' || isOn === undefined) {
        throw invalid(`invalid feature ${JSON.stringify(text)}: name=true or name=false expected`)
      }
      return [name, isOn]
    }),
  )
}

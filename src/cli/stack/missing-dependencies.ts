import { closest } from '#base/suggest.js'
import type { KeyMistake } from '#compose/key-places.js'
import type { StackFile } from './load.js'

/** The dependencies for which a service would wait forever. `staying` are the stack's services that the file may leave out. */
export function findMissingDependencies({ services, inactive }: StackFile, staying: readonly string[]): KeyMistake[] {
  const known = [...Object.keys(services), ...inactive, ...staying]
  return Object.entries(services).flatMap(([name, { depends_on: dependencies = {} }]) =>
    Object.entries(dependencies).flatMap(([other, { required }]) => {
      if (required === false || known.includes(other)) return []
      const [key, meant] = [`services.${name}.depends_on`, closest(other, known)]
      const advice = meant === undefined ? '' : `. Did you mean ${meant}?`
      return { key, message: `${key}: there is no service ${JSON.stringify(other)}${advice}` }
    }),
  )
}

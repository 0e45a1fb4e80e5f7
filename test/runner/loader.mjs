// Loads TypeScript in the workers of the tests, and in the programs that tests start. tsx takes three times as long to load
// the source, and slows each closure down by naming it.
import { existsSync } from 'node:fs'
import { registerHooks, setSourceMapsSupport } from 'node:module'
import { fileURLToPath } from 'node:url'
import { formatOf, readCompiled } from './compile.mjs'

/**
 * Most imports are of the same few hundred modules.
 * @type {Map<string, import('node:module').ResolveFnOutput>}
 */
const resolved = new Map()

/**
 * TypeScript's imports name the files that its compiler would write.
 * @param {string} target
 */
function findSource(target) {
  if (!/^file:.*\.c?js$/.test(target)) return undefined
  return ['ts', 'tsx'].map((end) => target.replace(/js$/, end)).find((url) => existsSync(fileURLToPath(url)))
}

setSourceMapsSupport(true)
registerHooks({
  resolve(specifier, context, nextResolve) {
    const isOurs = context.parentURL?.startsWith('file:') && !context.parentURL.includes('/node_modules/')
    if (!isOurs || !/^(\.\.?\/|#|\/|file:)/.test(specifier)) return nextResolve(specifier, context)
    const target = specifier.startsWith('#') ? specifier : new URL(specifier, context.parentURL).href
    let found = resolved.get(target)
    if (!found) {
      const url = findSource(target)
      found = { ...(url ? { url } : nextResolve(specifier, context)), shortCircuit: true }
      resolved.set(target, found)
    }
    return found
  },
  load(url, context, nextLoad) {
    if (!/^file:.*\.c?tsx?$/.test(url)) return nextLoad(url, context)
    const format = formatOf(url) === 'cjs' ? 'commonjs' : 'module'
    return { format, source: readCompiled(fileURLToPath(url)), shortCircuit: true }
  },
})

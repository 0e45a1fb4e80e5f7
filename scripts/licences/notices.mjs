import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * The text of a LICENSES.txt: skep's own licence, then a section for each component.
 * @param {readonly import('./components.mjs').Component[]} components
 */
export function collectLicences(components) {
  const own = readFileSync(join(import.meta.dirname, '../../LICENSE'), 'utf8').trimEnd()
  const sections = components.map(({ name, version, license, url, partOf, notices }) => {
    const heading = [
      version === undefined ? name : `${name} ${version}`,
      `Licence: ${license}${license === 'Apache-2.0' ? ', whose text is at the top of this file' : ''}`,
      url && `Source: ${url}`,
      partOf && `Part of ${partOf}: see also the notices of that package`,
    ]
    return [heading.filter(Boolean).join('\n'), ...notices].join('\n\n')
  })
  const first = `skep is under the following licence. The notices of the components that it contains follow.\n\n${own}`
  return `${[first, ...sections].join(`\n\n${'='.repeat(100)}\n`)}\n`
}

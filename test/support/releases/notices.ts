import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { repositoryRoot } from '../../lab/lab-paths.js'

const read = (...path: string[]): string => readFileSync(join(repositoryRoot, ...path), 'utf8')

/** The directories of the npm packages in some bundles of dist/, relative to the repository. */
export function listBundledPackages(...bundles: string[]): string[] {
  const inputs = JSON.parse(read('dist/inputs.json')) as Record<string, string[]>
  const files = bundles.flatMap((bundle) => inputs[bundle] ?? assert.fail(`dist/ has no bundle ${bundle}`))
  return [...new Set(files.flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []))]
}

/** The directories of the packages in dist/node_modules, relative to the repository. */
export const listNativePackages = (): string[] =>
  readdirSync(join(repositoryRoot, 'dist/node_modules'), { recursive: true, encoding: 'utf8' }).flatMap(
    (file) => /^node_modules\/(?:@[^/]+\/)?[^/]+(?=\/package\.json$)/.exec(`node_modules/${file}`) ?? [],
  )

/** A package as `name version`. */
export function nameOfPackage(directory: string): string {
  const { name, version } = JSON.parse(read(directory, 'package.json')) as { name: string; version: string }
  return `${name} ${version}`
}

/** Fails unless the text has skep's licence, and a section for each package with the whole of its licence files. */
export function assertHasNotices(text: string, packages: readonly string[]): void {
  assert.notEqual(packages.length, 0)
  const [own = '', ...sections] = text.split(/^={100}\n/m)
  assert.ok(own.includes(read('LICENSE').trim()), "skep's licence is missing")
  const lacking = packages.filter((directory) => {
    const section = sections.find((one) => one.startsWith(`${nameOfPackage(directory)}\n`)) ?? ''
    const files = readdirSync(join(repositoryRoot, directory)).filter((name) => /^(licen[cs]e|notice)/i.test(name))
    return (
      !/Permission|Redistribution|Apache License/.test(section) ||
      files.some((name) => !section.includes(read(directory, name).trim()))
    )
  })
  assert.deepEqual(lacking, [], `notices are missing: ${lacking.join(', ')}`)
}

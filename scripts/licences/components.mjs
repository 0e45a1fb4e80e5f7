// Finds the code of others in a list of files. The licence notices and the SBOM are both written from the result.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { inNativeModules, inPackages, inSources, missingLicences } from './embedded.mjs'

/**
 * @typedef {object} Component
 * @property {string} name
 * @property {string} [version]
 * @property {string} license An SPDX expression.
 * @property {string} [url]
 * @property {string} [purl]
 * @property {string} [cpe]
 * @property {string} [partOf] The npm package that has it, if it has none of its own.
 * @property {string[]} notices Licence files, and comments with a copyright.
 */

/**
 * @typedef {object} UsedPackage
 * @property {string} name
 * @property {string} version
 * @property {unknown} license
 * @property {Record<string, string>} [optionalDependencies]
 * @property {string} directory
 * @property {string[]} used Its files that ship.
 */

const packageDirectory = /^.*node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/
const licenceFile = /^(.+\.)?(licen[cs]e|copying|copyright|notice)[\w-]*(\.(md|txt))?$/i
const codeFile = /\.([cm]?js|css|c|cc|cpp|h|hh)$/
const comment = /^[ \t]*\/\*[^]*?\*\/|(?:^[ \t]*\/\/.*\n)+/gm

/** @param {string[]} path */
const read = (...path) => readFileSync(join(...path), 'utf8').trim()
/** @param {string} name */
const readText = (name) => read(import.meta.dirname, 'texts', name)

/**
 * The files of which esbuild has put something into its output. `result` is from a build with `metafile`.
 * @param {{ metafile: import('esbuild').Metafile }} result
 */
export const listBundledFiles = ({ metafile }) =>
  Object.values(metafile.outputs).flatMap(({ inputs }) =>
    Object.entries(inputs).flatMap(([file, { bytesInOutput }]) => (bytesInOutput > 0 ? [file] : [])),
  )

/**
 * The components that `files` belong to or contain. The paths are relative to `base`. Throws if a package has no
 * licence, or a native module with unknown parts.
 * @param {string} base
 * @param {readonly string[]} files
 */
export function findComponents(base, files) {
  /** @type {Map<string, UsedPackage>} */
  const packages = new Map()
  for (const file of new Set(files.toSorted())) {
    const path = packageDirectory.exec(file)?.[0]
    if (path === undefined) continue
    const directory = join(base, path)
    if (!packages.has(path)) packages.set(path, { ...JSON.parse(read(directory, 'package.json')), directory, used: [] })
    packages.get(path)?.used.push(file.slice(path.length + 1))
  }
  return mergeComponents([
    ...files.flatMap((file) => inSources[file] ?? []).map((one) => describeEmbedded(one)),
    ...[...packages.values()].flatMap((one) => describePackage(one, [...packages.values()])),
  ])
}

/**
 * The components in some bundles of the build in `directory`.
 * @param {string} directory
 * @param {readonly string[]} bundles
 */
export function findBundledComponents(directory, bundles) {
  const inputs = JSON.parse(read(directory, 'inputs.json'))
  return findComponents(
    join(import.meta.dirname, '../..'),
    bundles.flatMap((name) => inputs[name]),
  )
}

/**
 * Sorts components by name, and joins those that occur several times.
 * @param {readonly Component[]} components
 */
export function mergeComponents(components) {
  /** @type {Map<string, Component>} */
  const merged = new Map()
  for (const one of components) {
    const key = `${one.name} ${one.version}`
    merged.set(key, { ...one, notices: [...new Set([...(merged.get(key)?.notices ?? []), ...one.notices])] })
  }
  return [...merged].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one)
}

/**
 * `program` is a path from `downloadNode`. Its licence file also has the notices of V8, OpenSSL and the others.
 * @type {(program: string, version: string) => Component}
 */
export const describeNode = (program, version) => ({
  name: 'Node.js',
  version,
  license: 'MIT',
  url: 'https://nodejs.org',
  purl: `pkg:generic/node@${version}`,
  cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
  notices: [read(program, '../../LICENSE')],
})

/**
 * @param {UsedPackage} found
 * @param {readonly UsedPackage[]} all
 * @returns {Component[]}
 */
function describePackage({ name, version, license, directory, used }, all) {
  // The binaries for one platform are an optional package without a licence file, from the sources of the main one.
  const isBinary = used.some((file) => file.endsWith('.node'))
  const main = isBinary ? all.find((one) => one.optionalDependencies?.[name] !== undefined) : undefined
  const owner = main ?? { name, version, license, directory }
  const licences = readLicences(owner.directory, ['.'])
  const missing = missingLicences[name]
  if (missing !== undefined) licences.push(readText(missing))
  if (licences.length === 0)
    throw new Error(`${name} has no licence file: add its text to scripts/licences/embedded.mjs`)
  if (typeof owner.license !== 'string') throw new Error(`${name} names no licence in its package.json`)
  const compiled = isBinary ? inNativeModules[`${owner.name}@${owner.version}`] : []
  if (compiled === undefined)
    throw new Error(
      `${owner.name} ${owner.version} has a native module: list what is compiled into it in scripts/licences/embedded.mjs`,
    )
  const texts = [...licences, ...readLicences(directory, used.flatMap(listParents)), ...readCopyrights(directory, used)]
  return [
    { name, version, license: owner.license, purl: `pkg:npm/${name.replace('@', '%40')}@${version}`, notices: texts },
    ...[...(inPackages[name] ?? []), ...compiled].map((one) => describeEmbedded(one, owner.name)),
  ]
}

/**
 * @param {import('./embedded.mjs').Embedded} embedded
 * @param {string} [partOf]
 * @returns {Component}
 */
function describeEmbedded({ texts, ...component }, partOf) {
  return { ...component, ...(partOf && { partOf }), notices: texts.map(readText) }
}

/** @type {(path: string) => string[]} */
const listParents = (path) => (dirname(path) === '.' ? [] : [dirname(path), ...listParents(dirname(path))])

/** @type {(directory: string, subdirectories: readonly string[]) => string[]} */
const readLicences = (directory, subdirectories) =>
  [...new Set(subdirectories)].flatMap((path) =>
    readdirSync(join(directory, path), { withFileTypes: true })
      .filter((entry) => entry.isFile() && licenceFile.test(entry.name) && !codeFile.test(entry.name))
      .map(({ name }) => read(directory, path, name)),
  )

/**
 * The comments with a copyright, which the bundler removes. They name authors whom the licence file leaves out. Comments
 * that differ only in years or spaces count as one.
 * @param {string} directory
 * @param {readonly string[]} files
 */
function readCopyrights(directory, files) {
  const comments = files
    .filter((file) => codeFile.test(file))
    .flatMap((file) => read(directory, file).match(comment) ?? [])
    .filter((text) => /copyright/i.test(text))
  return [...new Map(comments.map((text) => [text.replaceAll(/[^a-z]/gi, ''), text.trim()])).values()]
}

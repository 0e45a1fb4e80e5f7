// Writes proto/specs.proto from the declarations in src/model. Then uses protobufjs to generate
// src/wire/gen/skep.{js,d.ts} from proto/*.proto, src/wire/gen/csi.{js,d.ts} from proto/csi/*.proto, and
// src/buildkit/gen/buildkit.{js,d.ts} from proto/buildkit/*.proto.
//   npm run gen              after editing a declaration or a .proto file
//   npm run gen -- --check   changes nothing, and fails if one of these files is stale
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { fileURLToPath } from 'node:url'
import { dirname, join } from 'node:path'
import { specsProto } from './proto-text.ts'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
/** @param {string} name */
const bin = (name) => join(root, 'node_modules/protobufjs-cli/bin', name)
/** @type {(name: string, args: string[]) => string} */
const run = (name, args) =>
  execFileSync(process.execPath, [bin(name), ...args], { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 })
const toolVersion = JSON.parse(readFileSync(bin('../package.json'), 'utf8')).version

// Only encode and decode are needed: src/wire/encoding/codec.ts converts messages to model objects itself, in one pass.
const flags = [
  '-t',
  'static-module',
  '-w',
  'es6',
  '--force-number',
  '--no-verify',
  '--no-delimited',
  '--no-service',
  '--no-convert',
  '--no-typeurl',
]
const importLine = 'import $protobuf from "protobufjs/minimal.js";\n'
const rootLine = 'const $root = $protobuf.roots["default"] || ($protobuf.roots["default"] = {});\n'

/**
 * @param {string} text
 * @param {string} line
 * @param {string} replacement
 */
function replaceLine(text, line, replacement) {
  if (!text.includes(line)) throw new Error(`pbjs no longer writes ${line.trim()} Adapt scripts/gen-proto.mjs`)
  return text.replace(line, () => replacement)
}

/**
 * The first line of the declarations, with a checksum of their source and their own text. pbts takes half a minute, so it
 * runs only if this line no longer fits.
 * @type {(commented: string, declarations: string) => string}
 */
const describeOrigin = (commented, declarations) =>
  `// Written by pbts ${toolVersion}, checksum ${hash('sha256', readFileSync(commented, 'utf8') + declarations)}\n`

/**
 * @param {string} commented The path of the program, with its comments.
 * @param {string} path Within the repository.
 */
function makeDeclarations(commented, path) {
  const present = existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : ''
  if (present.startsWith(describeOrigin(commented, present.slice(present.indexOf('\n') + 1)))) return present
  const declarations = run('pbts', [commented])
  return describeOrigin(commented, declarations) + declarations
}

/**
 * @param {string} folder
 * @param {string} top
 * @param {string} directory
 * @param {string} name
 */
function generate(folder, top, directory, name) {
  const out = join(top, directory)
  mkdirSync(out, { recursive: true })
  const protos = readdirSync(folder)
    .filter((file) => file.endsWith('.proto'))
    .sort()
    .map((file) => join(folder, file))
  /** @type {(file: string, ...more: string[]) => string[]} */
  const target = (file, ...more) => [...flags, ...more, '-p', folder, '-o', file, ...protos]
  // The declarations are generated from the comments, which the program itself does not need.
  const commented = join(out, `.commented-${process.pid}.js`)
  try {
    run('pbjs', target(commented))
    writeFileSync(join(out, `${name}.d.ts`), makeDeclarations(commented, join(directory, `${name}.d.ts`)))
  } finally {
    rmSync(commented, { force: true })
  }
  const js = join(out, `${name}.js`)
  run('pbjs', target(js, '--no-comments'))
  let text = readFileSync(js, 'utf8')
  // Without Long, 64-bit numbers are JavaScript numbers, as in the model.
  text = replaceLine(text, importLine, `${importLine}$protobuf.util.Long = undefined;\n$protobuf.configure();\n`)
  // Types find each other through the root. In the library's global one, a second copy of the module would replace them.
  text = replaceLine(text, rootLine, 'const $root = {};\n')
  // Only plain objects of the model are encoded, which inherit no fields. Asking each field takes a third of the time.
  const lean = name === 'skep' ? text.replaceAll(/ && \$Object\.hasOwnProperty\.call\(message, "[\w$]+"\)/g, '') : text
  writeFileSync(js, lean)
}

/**
 * Writes all files below the directory `out`, at the paths that they have in the repository.
 * @param {string} out
 */
function generateAll(out) {
  mkdirSync(join(out, 'proto'), { recursive: true })
  writeFileSync(join(out, 'proto/specs.proto'), specsProto())
  generate(join(root, 'proto'), out, 'src/wire/gen', 'skep')
  generate(join(root, 'proto/csi'), out, 'src/wire/gen', 'csi')
  generate(join(root, 'proto/buildkit'), out, 'src/buildkit/gen', 'buildkit')
}

/** The generated files that are missing from the repository, or differ from what would be written now. */
function findStaleFiles() {
  const fresh = mkdtempSync(join(tmpdir(), 'skep-gen-'))
  try {
    generateAll(fresh)
    /** @param {string} path */
    const isCurrent = (path) =>
      existsSync(join(root, path)) && readFileSync(join(root, path)).equals(readFileSync(join(fresh, path)))
    return readdirSync(fresh, { recursive: true, encoding: 'utf8' }).filter(
      (path) => /\.(proto|js|ts)$/.test(path) && !isCurrent(path),
    )
  } finally {
    rmSync(fresh, { recursive: true, force: true })
  }
}

if (process.argv.includes('--check')) {
  for (const path of findStaleFiles()) {
    console.error(`${path} is stale: run "npm run gen"`)
    process.exitCode = 1
  }
} else generateAll(root)

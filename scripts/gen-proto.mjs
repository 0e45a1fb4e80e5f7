// Writes proto/specs.proto from the declarations in src/model. Then uses protobufjs to generate
// src/wire/gen/skep.{js,d.ts} from proto/*.proto, src/wire/gen/csi.{js,d.ts} from proto/csi/*.proto, and
// src/buildkit/gen/buildkit.{js,d.ts} from proto/buildkit/*.proto.
// Run it after editing a declaration or a .proto file: npm run gen
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { dirname, join } from 'node:path'
import { specsProto } from './proto-text.ts'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const bin = (name) => join(root, 'node_modules/protobufjs-cli/bin', name)
const run = (name, args) => execFileSync(process.execPath, [bin(name), ...args], { stdio: 'inherit', cwd: root })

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

function generate(folder, out, name) {
  mkdirSync(out, { recursive: true })
  const protos = readdirSync(folder)
    .filter((file) => file.endsWith('.proto'))
    .sort()
    .map((file) => join(folder, file))
  // Without a separate root, the second module would include the content of the first.
  const target = (file, ...more) => [
    ...flags,
    ...more,
    ...(name === 'skep' ? [] : ['-r', name]),
    '-p',
    folder,
    '-o',
    file,
    ...protos,
  ]
  // The declarations are generated from the comments, which the program itself does not need.
  const commented = join(out, `.commented-${process.pid}.js`)
  try {
    run('pbjs', target(commented))
    run('pbts', ['-o', join(out, `${name}.d.ts`), commented])
  } finally {
    rmSync(commented, { force: true })
  }
  const js = join(out, `${name}.js`)
  run('pbjs', target(js, '--no-comments'))
  // Without Long, 64-bit numbers are JavaScript numbers, as in the model.
  const text = readFileSync(js, 'utf8')
  if (!text.includes(importLine)) throw new Error('pbjs writes its import differently now: adapt scripts/gen-proto.mjs')
  // Only plain objects of the model are encoded, which inherit no fields. Asking each field takes a third of the time.
  const lean = name === 'skep' ? text.replaceAll(/ && \$Object\.hasOwnProperty\.call\(message, "[\w$]+"\)/g, '') : text
  writeFileSync(js, lean.replace(importLine, `${importLine}$protobuf.util.Long = undefined;\n$protobuf.configure();\n`))
}

writeFileSync(join(root, 'proto/specs.proto'), specsProto())
const [wireOut = join(root, 'src/wire/gen'), buildkitOut = join(root, 'src/buildkit/gen')] = process.argv.slice(2)
generate(join(root, 'proto'), wireOut, 'skep')
generate(join(root, 'proto/csi'), wireOut, 'csi')
generate(join(root, 'proto/buildkit'), buildkitOut, 'buildkit')

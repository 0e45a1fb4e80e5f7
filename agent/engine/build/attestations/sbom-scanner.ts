import { closeSync, constants, fstatSync, mkdirSync, openSync, readdirSync, readFile } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { removeTree } from '#sys/remove-tree.js'
import { invalid, messageOf } from '#base/errors.js'
import type { ImageRecord } from '../../image/image-record.js'
import type { BuildDeps, Emit } from '../build-options.js'
import { membersOf } from './json-members.js'
import type { Predicate } from './provenance.js'
import { createRequest, runToEnd } from '../run/run-command.js'

const sourceFolder = '/run/src/core/sbom'
const resultFolder = '/run/out'
const statementBytesMax = 40 * 1024 * 1024
const statementsMax = 16
const documentType = 'https://spdx.dev/Document'

/**
 * Runs a scanner image on the files of an image, by BuildKit's protocol (github.com/moby/buildkit,
 * docs/attestations/sbom-protocol.md): it reads one directory and writes in-toto statements to another. Throws
 * `invalid` if it fails or writes something else.
 */
export async function scanWith(
  { engine, ids, folder: buildsFolder }: Pick<BuildDeps, 'engine' | 'ids' | 'folder'>,
  scanner: ImageRecord,
  name: string,
  root: string,
  emit: Emit,
  signal: AbortSignal,
): Promise<Predicate[]> {
  const folder = join(buildsFolder, `scan-${ids.hexId().slice(0, 16)}`)
  mkdirSync(folder, { mode: 0o700 })
  await using _folder = { [Symbol.asyncDispose]: () => removeTree(folder) }
  const { Id: id = '' } = await engine.create(
    undefined,
    createRequest({
      Image: scanner.id,
      Env: [`BUILDKIT_SCAN_SOURCE=${sourceFolder}`, `BUILDKIT_SCAN_DESTINATION=${resultFolder}/`],
      HostConfig: {
        Mounts: [
          { Type: 'bind', Source: root, Target: sourceFolder, ReadOnly: true },
          { Type: 'bind', Source: folder, Target: resultFolder },
          { Type: 'tmpfs', Target: '/tmp' },
        ],
      },
    }),
    undefined,
    { temporary: true },
  )
  try {
    const { exitCode, reason } = await runToEnd(engine, id, emit, signal)
    signal.throwIfAborted()
    if (exitCode !== 0)
      throw invalid(`the SBOM generator ${name} ended with exit code ${exitCode}${reason ? `: ${reason}` : ''}`)
  } finally {
    await engine.remove(id, { force: true, volumes: true, link: false })
  }
  const files = readdirSync(folder).sort()
  if (files.length === 0 || files.length > statementsMax)
    throw invalid(`the SBOM generator ${name} wrote ${files.length} files: 1 to ${statementsMax} are expected`)
  const statements: Predicate[] = []
  for (const file of files)
    statements.push(await readStatement(join(folder, file), `${file} of the SBOM generator ${name}`))
  return statements
}

/** The scanner may have written anything, such as a link to a file of this host. */
async function readStatement(path: string, what: string): Promise<Predicate> {
  let fd: number
  try {
    fd = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  } catch (cause) {
    throw invalid(`cannot read ${what}: ${messageOf(cause)}`, cause)
  }
  try {
    const stat = fstatSync(fd)
    if (!stat.isFile() || stat.size > statementBytesMax)
      throw invalid(`${what} is not a file of at most ${statementBytesMax} bytes`)
    const members = await membersOf(await promisify(readFile)(fd), what)
    const predicate = members.get('predicate')
    const type = members.get('predicateType')?.toString() ?? 'null'
    if (JSON.parse(type) !== documentType || !predicate?.toString('latin1', 0, 1).startsWith('{'))
      throw invalid(`${what} is not an in-toto statement with an SPDX document`)
    return { type: documentType, content: predicate }
  } finally {
    closeSync(fd)
  }
}

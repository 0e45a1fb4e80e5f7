import { existsSync, readdirSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { invalid, messageOf } from '#base/errors.js'
import { ZipReader } from './zip-reader.js'

/** Also leaves out a byte-order mark, which people's editors may add. */
const decoder = new TextDecoder()
/** Larger than any advisory. Debian's records list thousands of versions. */
const recordBytesMax = 64 * 1024 * 1024
/** For JSON files outside of an archive, which may have a list of records. */
const listBytesMax = 512 * 1024 * 1024

export const databaseAdvice = 'download the database of grype or Trivy, or all.zip of ecosystems from osv.dev'

/** The files of a database: `path` itself, or the archives and JSON files in that directory. Throws `invalid`. */
export function databaseFiles(path: string): { path: string; bytes: number; modifiedMs: number }[] {
  if (!existsSync(path)) throw invalid(`the vulnerability database ${path} does not exist`)
  const paths = statSync(path).isDirectory()
    ? readdirSync(path)
        .filter((name) => /\.(zip|json)$/i.test(name))
        .sort()
        .map((name) => join(path, name))
    : [path]
  if (paths.length === 0) throw invalid(`the vulnerability database ${path} has no files: ${databaseAdvice}`)
  return paths.map((one) => {
    const { size, mtimeMs } = statSync(one)
    return { path: one, bytes: size, modifiedMs: mtimeMs }
  })
}

/** The records in a ZIP archive of JSON files, as osv.dev exports them, or in one JSON file. Throws `invalid`. */
export async function* readRecords(path: string): AsyncGenerator<unknown, void, undefined> {
  try {
    yield* isJson(path) ? jsonRecords(path) : zipRecords(path)
  } catch (thrown) {
    throw invalid(`the vulnerability database ${path} cannot be read: ${messageOf(thrown)}`)
  }
}

const isJson = (path: string): boolean => /\.json$/i.test(path)

async function* jsonRecords(path: string): AsyncGenerator<unknown, void, undefined> {
  if (statSync(path).size > listBytesMax) throw new Error(`it is larger than ${listBytesMax} bytes`)
  const content = JSON.parse(decoder.decode(await readFile(path))) as unknown
  yield* Array.isArray(content) ? (content as unknown[]) : [content]
}

async function* zipRecords(path: string): AsyncGenerator<unknown, void, undefined> {
  using archive = await ZipReader.open(path)
  for await (const entry of archive.entries()) {
    if (!isJson(entry.fileName)) continue
    if (entry.uncompressedSize > recordBytesMax)
      throw new Error(`${entry.fileName} is larger than ${recordBytesMax} bytes`)
    const text = decoder.decode(archive.read(entry))
    try {
      yield JSON.parse(text) as unknown
    } catch (thrown) {
      throw new Error(`${entry.fileName}: ${messageOf(thrown)}`, { cause: thrown })
    }
  }
}

import { buffer } from 'node:stream/consumers'
import { fromBufferPromise, type Entry } from 'yauzl'
import { packageOfName } from './jar-names.js'
import type { FoundPackage } from './package-list.js'

const propertiesBytesMax = 64 * 1024
/** Archives in archives: applications that start by `java -jar` have their libraries inside. */
const depthMax = 3
const innerBytesMax = 256 * 1024 * 1024
/** All archives in one archive together, so that a small one cannot keep a build busy for hours. */
const innerBytesTotalMax = 1024 * 1024 * 1024
const entriesMax = 500_000

/**
 * The Java packages in a JAR, WAR or EAR archive with this path. Empty for a damaged archive.
 * Archives in it are read while they fit into `bytesLeft`.
 */
export async function readJar(
  content: Buffer,
  path: string,
  bytesLeft: number = innerBytesTotalMax,
): Promise<FoundPackage[]> {
  return readArchive(content, path, { bytesLeft }, 1)
}

async function readArchive(
  content: Buffer,
  path: string,
  budget: { bytesLeft: number },
  depth: number,
): Promise<FoundPackage[]> {
  const own: FoundPackage[] = []
  const inner: FoundPackage[] = []
  let classFolder: string[] | undefined
  try {
    const archive = await fromBufferPromise(content)
    let entries = 0
    for await (const entry of archive.eachEntry()) {
      if (++entries > entriesMax) break
      const read = async (): Promise<Buffer> => buffer(await archive.openReadStreamPromise(entry))
      if (isProperties(entry)) own.push(...readProperties((await read()).toString()))
      else if (isClass(entry)) classFolder = commonStart(entry.fileName.split('/').slice(0, -1), classFolder)
      else if (depth < depthMax && isArchive(entry) && entry.uncompressedSize <= budget.bytesLeft) {
        budget.bytesLeft -= entry.uncompressedSize
        inner.push(...(await readArchive(await read(), entry.fileName, budget, depth + 1)))
      }
    }
  } catch {
    // Test data of packages may have broken archives. What was found before the damage counts.
  }
  // Only Maven describes a package in its archive, and the descriptions may belong to libraries that were merged into
  // it.
  const named = classFolder && packageOfName(path, classFolder)
  if (named && !own.some(({ version }) => version === named.version)) own.push(named)
  return [...own, ...inner]
}

const isClass = ({ fileName }: Entry): boolean => /^(?!(META|BOOT|WEB)-INF\/).*\/.*\.class$/.test(fileName)

function commonStart(parts: string[], others = parts): string[] {
  const at = parts.findIndex((part, index) => part !== others[index])
  return at < 0 ? parts : parts.slice(0, at)
}

function isArchive({ fileName, uncompressedSize }: Entry): boolean {
  return /\.[jwe]ar$/i.test(fileName) && uncompressedSize <= innerBytesMax
}

function isProperties({ fileName, uncompressedSize }: Entry): boolean {
  return /^META-INF\/maven\/[^/]+\/[^/]+\/pom\.properties$/.test(fileName) && uncompressedSize <= propertiesBytesMax
}

function readProperties(text: string): FoundPackage[] {
  const value = (name: string): string => new RegExp(`^${name}\\s*=\\s*(.*?)\\s*$`, 'm').exec(text)?.[1] ?? ''
  const [group, artifact, version] = [value('groupId'), value('artifactId'), value('version')]
  return group === '' || artifact === '' ? [] : [{ type: 'maven', name: `${group}:${artifact}`, version }]
}

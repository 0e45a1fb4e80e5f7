// Writes the .deb and the .tar.gz without dpkg-deb and GNU tar, which macOS lacks.
import { lstatSync, readdirSync, readFileSync, readlinkSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import tar from 'tar-stream'

/** @typedef {{ header: Partial<import('tar-stream').Header> & { name: string }, content?: Buffer }} Entry */

/**
 * Scripts and binaries are executable. So modes do not depend on the umask or the file system of this computer.
 * @param {Buffer} content
 */
const modeOf = (content) => (/^(?:#!|.ELF)/.test(content.toString('latin1', 0, 4)) ? 0o755 : 0o644)

/** @type {(name: string, content: Buffer, mtime?: Date) => Entry} */
const fileEntry = (name, content, mtime) => ({ header: { name, mode: modeOf(content), mtime }, content })

/**
 * The entries of a tar archive for `path`, under the name `name`. Directories come before their contents.
 * @param {string} path
 * @param {string} name
 * @returns {Entry[]}
 */
function listEntries(path, name) {
  const stats = lstatSync(path)
  const { mtime } = stats
  if (stats.isFile()) return [fileEntry(name, readFileSync(path), mtime)]
  if (stats.isSymbolicLink())
    return [{ header: { name, type: 'symlink', linkname: readlinkSync(path), mode: 0o777, mtime } }]
  return [
    { header: { name: `${name}/`, type: 'directory', mode: 0o755, mtime } },
    ...readdirSync(path)
      .sort()
      .flatMap((child) => listEntries(join(path, child), `${name}/${child}`)),
  ]
}

/** @param {readonly Entry[]} entries */
function packTar(entries) {
  const archive = tar.pack()
  for (const { header, content } of entries) {
    const owned = { ...header, uid: 0, gid: 0, uname: 'root', gname: 'root' }
    if (content) archive.entry(owned, content)
    else archive.entry(owned)
  }
  archive.finalize()
  return buffer(archive)
}

/**
 * An interrupted run must leave no package that a later command would take.
 * @param {string} path
 * @param {Buffer} content
 */
function writeWhole(path, content) {
  writeFileSync(`${path}.partial`, content)
  renameSync(`${path}.partial`, path)
}

/**
 * Writes the files of `folder` into the archive's directory `name`.
 * @param {string} path
 * @param {string} folder
 * @param {string} name
 */
export async function writeTarGz(path, folder, name) {
  writeWhole(path, gzipSync(await packTar(listEntries(folder, name))))
}

/**
 * A member of an ar archive, padded to an even length (deb(5), ar(5)).
 * @param {string} name
 * @param {Buffer} content
 */
function arMember(name, content) {
  /** @type {(value: string | number, width: number) => string} */
  const field = (value, width) => String(value).padEnd(width)
  // The name, time, owner, group, mode and size.
  const text = field(name, 16) + field(0, 12) + field(0, 6) + field(0, 6) + field(100644, 8) + field(content.length, 10)
  return [Buffer.from(`${text}\`\n`), content, Buffer.from(content.length % 2 === 0 ? '' : '\n')]
}

/** The names that fit the header of ustar: up to 155 and 100 ASCII characters. dpkg refuses the extended headers of pax. */
const ustarName = /^(?:[ -~]{1,155}\/)?[ -~]{1,100}$/

/**
 * Writes a Debian package with the files of `folder`. `fields` are those of deb-control(5), and `files` its neighbours.
 * @param {string} path
 * @param {string} folder
 * @param {{ fields: Record<string, string>, files: Record<string, string>, isCompressed: boolean }} parts
 */
export async function writeDeb(path, folder, { fields, files, isCompressed }) {
  const data = listEntries(folder, '.')
  const unfit = data.find(({ header }) => !ustarName.test(header.name))
  if (unfit) throw new Error(`a Debian package cannot hold ${unfit.header.name}: give it a short name in ASCII`)
  const kib = data.reduce((sum, { content }) => sum + Math.ceil((content?.length || 1) / 1024), 0)
  const control = Object.entries({ ...fields, 'Installed-Size': kib })
    .map(([key, value]) => `${key}: ${value}\n`)
    .join('')
  const controls = Object.entries({ control, ...files }).map(([name, text]) =>
    fileEntry(`./${name}`, Buffer.from(text)),
  )
  const dataTar = await packTar(data)
  writeWhole(
    path,
    Buffer.concat([
      Buffer.from('!<arch>\n'),
      ...arMember('debian-binary', Buffer.from('2.0\n')),
      ...arMember('control.tar.gz', gzipSync(await packTar(controls))),
      ...(isCompressed ? arMember('data.tar.gz', gzipSync(dataTar)) : arMember('data.tar', dataTar)),
    ]),
  )
}

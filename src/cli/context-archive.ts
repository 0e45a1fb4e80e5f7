import { Readable } from 'node:stream'
import { invalid } from '#base/errors.js'
import { readAtMost } from '#base/streams.js'
import { TarType } from '#base/tar/header.js'
import { entryPath, TarReader } from '#base/tar/reader.js'
import { tarOf, type TarFile } from '#base/tar/writer.js'
import { parseHost } from '#client/host.js'
import { tlsParts, type TlsMaterial } from '#client/config/contexts/tls-material.js'
import * as json from '#model/schema/json-check.js'

/** An exported context, without paths on this host, and with its certificates as PEM. */
export interface PortableContext {
  name: string
  description: string
  host: string
  skipVerify: boolean
  tls: TlsMaterial
  managers?: readonly string[] | undefined
}

/** The most that is read of an archive, as in docker. */
const archiveBytesMax = 10 * 1024 * 1024
const tlsFolder = 'tls/docker/'

/** A context in docker's format: a tar of `meta.json` and `tls/docker/{ca,cert,key}.pem`. */
export function packContext({ name, description, host, skipVerify, tls, managers }: PortableContext): Readable {
  const meta = {
    Name: name,
    Metadata: { ...(description !== '' && { Description: description }), ...(managers && { SkepManagers: managers }) },
    Endpoints: { docker: { Host: host, SkipTLSVerify: skipVerify } },
  }
  const mtimeSeconds = Date.now() / 1000
  const files: TarFile[] = [{ name: 'meta.json', mtimeSeconds, content: JSON.stringify(meta) }]
  for (const part of tlsParts) {
    const pem = tls[part]
    if (pem !== undefined) files.push({ name: `${tlsFolder}${part}.pem`, mode: 0o600, mtimeSeconds, content: pem })
  }
  return Readable.from([tarOf(...files)], { objectMode: false })
}

/**
 * Reads an archive from `packContext` or docker. Throws `invalid` if it is larger than 10 MiB, is not a tar archive,
 * has other files in it, or names no daemon.
 */
export async function unpackContext(source: Readable): Promise<PortableContext> {
  const bytes = await readAtMost(source as AsyncIterable<Buffer>, archiveBytesMax, () =>
    invalid(`the context is larger than ${archiveBytesMax / 1024 / 1024} MiB`),
  )
  if (bytes.subarray(0, 4).equals(Buffer.from('PK\x03\x04')))
    throw invalid('zip archives of contexts are not supported: export the context as a tar')
  const files = new Map<string, string>()
  const reader = new TarReader(Readable.from([bytes]))
  try {
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      if (entry.type !== TarType.file) continue
      const name = entryPath(entry.name)
      const known = name === 'meta.json' || tlsParts.some((part) => name === `${tlsFolder}${part}.pem`)
      if (!known) throw invalid(`unexpected context file "${name}"`)
      files.set(name, (await reader.readAll(archiveBytesMax, entry.name)).toString('utf8'))
    }
  } catch (thrown) {
    throw invalid(`the context cannot be read: ${thrown instanceof Error ? thrown.message : String(thrown)}`, thrown)
  }
  const tls: TlsMaterial = {}
  for (const part of tlsParts) {
    const pem = files.get(`${tlsFolder}${part}.pem`)
    if (pem !== undefined) tls[part] = pem
  }
  return { ...metadataOf(files.get('meta.json'), Object.keys(tls).length > 0), tls }
}

function metadataOf(text: string | undefined, hasTls: boolean): Omit<PortableContext, 'tls'> {
  if (text === undefined) throw invalid('invalid context: no metadata found')
  let meta: unknown
  try {
    meta = JSON.parse(text)
  } catch (cause) {
    throw invalid('invalid context: meta.json is not JSON', cause)
  }
  const docker = at(at(meta, 'Endpoints'), 'docker')
  const [name, description, host, skip] = [
    at(meta, 'Name') ?? '',
    at(at(meta, 'Metadata'), 'Description') ?? '',
    at(docker, 'Host'),
    at(docker, 'SkipTLSVerify') ?? false,
  ]
  if (
    typeof host !== 'string' ||
    typeof name !== 'string' ||
    typeof description !== 'string' ||
    typeof skip !== 'boolean'
  ) {
    throw invalid('invalid context: meta.json does not say where the daemon is, as Endpoints.docker.Host')
  }
  parseHost(host, hasTls)
  const listed = at(at(meta, 'Metadata'), 'SkepManagers')
  const managers = listed === undefined ? undefined : json.listOf(json.text)(listed, 'Metadata.SkepManagers')
  return { name, description, host, skipVerify: skip, ...(managers && { managers }) }
}

function at(value: unknown, key: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[key] : undefined
}

import { chmodSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { namesIn, readIfPresent } from '#sys/files.js'
import { openRetriesFile } from './proxy-attempts.js'
import { renderBackends, type Servers } from './proxy-backends.js'
import {
  certificateDirectory,
  certificateListFile,
  type CertificateFile,
  type CertificateFiles,
} from './proxy-certificates.js'
import { scripts } from './proxy-config.js'
import { mapFiles, mapNames } from './proxy-maps.js'
import { noAnswerLines } from './proxy-no-answer.js'
import { pageDirectory, pageFile } from './proxy-pages.js'
import type { ProxyPlan } from './proxy-plan.js'

const mainFile = 'haproxy.cfg'
const lastGoodFile = 'last-good.cfg'
const backendDirectory = 'backends'
const noServers: Servers = new Map()

/** HAProxy's arguments that name its configuration. */
export const configArguments = ['-f', mainFile, '-f', backendDirectory]

/**
 * The files from which HAProxy starts and reloads. They can be loaded after each step. The directory is in memory, so
 * writes do not wait for a disk.
 */
export class ProxyFiles {
  /** The object that each file was last made of. */
  private readonly sources = new Map<string, unknown>()
  private slotCount: number | undefined

  constructor(private readonly directory: string) {}

  /** Writes all files that have changed, except the main file. */
  writeData({ routing, servers, maps, pages, certificates }: ProxyPlan, slotCount: number): void {
    if (this.slotCount === undefined)
      for (const name of [backendDirectory, certificateDirectory, pageDirectory]) this.makeDirectory(name)
    for (let slot = 0; slot < slotCount; slot++) {
      const ofSlot = servers.get(slot) ?? noServers
      this.update(`${backendDirectory}/${slot}.cfg`, ofSlot, () =>
        renderBackends(slot, ofSlot, routing.compressingSlots.includes(slot), noAnswerLines),
      )
    }
    if (slotCount !== this.slotCount) this.prune(backendDirectory, (name) => Number.parseInt(name, 10) < slotCount)
    this.slotCount = slotCount
    for (const [file, script] of Object.entries(scripts)) this.update(file, script, () => script)
    for (const [id, page] of pages.files) this.update(pageFile(id), id, () => page)
    this.update(openRetriesFile, '', () => '')
    for (const name of mapNames) {
      const entries = maps[name]
      this.update(mapFiles[name], entries, () => [...entries].map(([key, value]) => `${key} ${value}\n`).join(''))
    }
    if (this.sources.get(certificateListFile) !== certificates.files) this.writeCertificates(certificates.files)
  }

  writeMain(text: string): void {
    this.update(mainFile, text, () => text)
  }

  /** Records a main file that HAProxy has loaded. Until then, the one before it needs its pages. */
  writeLastGood({ main: { text }, pages }: ProxyPlan): void {
    if (this.sources.get(lastGoodFile) === text) return
    this.update(lastGoodFile, text, () => text)
    const paths = new Set([...pages.files.keys()].map(pageFile))
    this.prune(pageDirectory, (name) => paths.has(`${pageDirectory}/${name}`))
  }

  restoreLastGood(): void {
    const text = readIfPresent(join(this.directory, lastGoodFile))
    if (text !== undefined) this.writeMain(text)
  }

  /** The certificates in the list, except the default, whose path has no ID. Parsing 1,000 again would take seconds. */
  readCertificates(): CertificateFiles {
    const list = readIfPresent(join(this.directory, certificateListFile)) ?? ''
    const files = new Map<string, CertificateFile>()
    for (const [, path = '', id = '', names = ''] of list.matchAll(/^(\w+\/([0-9a-f]+)\.pem) (.+)$/gm)) {
      const pem = readIfPresent(join(this.directory, path))
      if (pem === undefined) continue
      const file = { pem, names, id }
      files.set(path, file)
      this.sources.set(path, file)
    }
    return files
  }

  private writeCertificates(files: CertificateFiles): void {
    for (const [path, file] of files) this.update(path, file, () => file.pem)
    this.update(certificateListFile, files, () => [...files].map(([path, { names }]) => `${path} ${names}\n`).join(''))
    this.prune(certificateDirectory, (name) => files.has(`${certificateDirectory}/${name}`))
  }

  private update(path: string, source: unknown, render: () => string | Uint8Array): void {
    if (this.sources.get(path) === source) return
    const temporary = join(this.directory, path.replace(/[^/]+$/, '.new'))
    writeFileSync(temporary, render(), { mode: 0o640 })
    chmodSync(temporary, 0o640)
    renameSync(temporary, join(this.directory, path))
    this.sources.set(path, source)
  }

  private prune(directory: string, isKept: (name: string) => boolean): void {
    for (const name of namesIn(join(this.directory, directory))) {
      if (isKept(name)) continue
      rmSync(join(this.directory, directory, name), { force: true })
      this.sources.delete(`${directory}/${name}`)
    }
  }

  /** With the setgid bit, new files get the group by which the proxy reads them. */
  private makeDirectory(name: string): void {
    mkdirSync(join(this.directory, name), { recursive: true })
    chmodSync(join(this.directory, name), 0o2750)
  }
}

import { X509Certificate } from 'node:crypto'
import type { Clock } from '#base/clock.js'
import {
  argumentsSince3,
  backendNames,
  protocolInKey,
  relayServers,
  serverArguments,
  taskArguments,
  withTls,
  type Server,
} from './proxy-backends.js'
import {
  certificateListFile,
  defaultCertificateFile,
  type CertificateFile,
  type CertificateFiles,
} from './proxy-certificates.js'
import { mapFiles, mapNames, type MapName, type ProxyMaps } from './proxy-maps.js'
import type { ProxyPlan } from './proxy-plan.js'
import { runCommands, sendCommands, type Command } from './runtime-api.js'

/** HAProxy 2.6 would delete a server under a request that waits to connect to it again. */
const deleteServerAfterMs = 15_000
/** A worker has the weights in its map of turns. */
type Servers = ReadonlyMap<string, Pick<Server, 'target'>>
const noServers: Servers = new Map()

interface WorkerDeps {
  socketPath: string
  clock: Clock
}

interface Contents {
  /** The ID of the main file. */
  mainId: string
  majorVersion: number
  slotCount: number
  maps: ProxyMaps
  /** The servers that get requests, by backend. */
  servers: Map<string, Servers>
  /** The servers in maintenance, by `BACKEND/NAME`. */
  retired: Map<string, { slot: number; target: string; sinceMs: number }>
  /** The paths of the certificates. */
  certificates: Pick<ReadonlySet<string>, 'has' | 'keys'>
  defaultFingerprint: string | undefined
}

/** The running worker of HAProxy, changed through its runtime API. After a failed call the object must be dropped. */
export class ProxyWorker {
  private constructor(
    private readonly deps: WorkerDeps,
    private readonly contents: Contents,
  ) {}

  /** Asks the worker for all that it has. Rejects if none runs. */
  static async read(deps: WorkerDeps): Promise<ProxyWorker> {
    const lines = [
      'show info',
      'show backend',
      'show servers state',
      `show ssl crt-list ${certificateListFile}`,
      `show ssl cert ${defaultCertificateFile}`,
      ...mapNames.map((name) => `show map ${mapFiles[name]}`),
    ]
    const [info = '', backends = '', servers = '', certificates = '', defaultCertificate = '', ...entries] =
      await sendCommands(
        deps.socketPath,
        lines.map((line) => ({ line })),
      )
    const maps = Object.fromEntries(mapNames.map((name, index) => [name, parseMap(entries[index] ?? '')]))
    return new ProxyWorker(deps, {
      mainId: /^description: (.*)$/im.exec(info)?.[1] ?? '',
      majorVersion: Number(/^Version: (\d+)/m.exec(info)?.[1]),
      slotCount: backends.match(/^k\d+$/gm)?.length ?? 0,
      maps: maps as Record<MapName, Map<string, string>>,
      ...parseServers(servers, maps.slots ?? new Map(), deps.clock.monotonicMs()),
      certificates: new Set(certificates.match(/^\S+\.pem/gm)),
      defaultFingerprint: /^SHA1 FingerPrint: (\w+)/m.exec(defaultCertificate)?.[1],
    })
  }

  get mainId(): string {
    return this.contents.mainId
  }

  get slotCount(): number {
    return this.contents.slotCount
  }

  get slots(): ReadonlyMap<string, string> {
    return this.contents.maps.slots
  }

  *occupiedSlots(): Iterable<number> {
    for (const { slot } of this.contents.retired.values()) yield slot
    for (const [backend, servers] of this.contents.servers) if (servers.size > 0) yield Number(backend.slice(1))
  }

  /** Describes the first difference between the plan and a worker that was just read. */
  findDrift(plan: ProxyPlan): string | undefined {
    const { mainId, slotCount, servers, maps, certificates } = this.contents
    if (mainId !== plan.main.id) return 'it runs another configuration'
    for (let slot = 0; slot < slotCount; slot++)
      for (const backend of backendNames(slot))
        if (!areSameServers(servers.get(backend) ?? noServers, plan.servers.get(slot) ?? noServers))
          return `the servers of backend ${backend} are not the tasks of its service`
    for (const name of mapNames) {
      const { additions, removals } = diffMap(mapFiles[name], maps[name], plan.maps[name])
      if (additions.length + removals.length > 0) return `${mapFiles[name]} has other entries`
    }
    for (const path of plan.certificates.files.keys()) if (!certificates.has(path)) return `${path} is not loaded`
    return undefined
  }

  /** Deletes the servers in maintenance whose requests have ended. HAProxy refuses to delete the others. */
  async deleteRetiredServers(): Promise<void> {
    const { retired } = this.contents
    const nowMs = this.deps.clock.monotonicMs()
    const due = [...retired].filter(([, { sinceMs }]) => nowMs - sinceMs >= deleteServerAfterMs)
    const answers = await sendCommands(
      this.deps.socketPath,
      due.map(([server]) => ({ line: `del server ${server}` })),
    )
    for (const [index, [server, entry]] of due.entries()) {
      if (/^(Server deleted|No such)/.test(answers[index] ?? '')) retired.delete(server)
      else entry.sinceMs = nowMs
    }
  }

  /** Adds all that is new, and only then removes what is old, so that no request falls between the two. */
  async update(plan: ProxyPlan): Promise<void> {
    const servers = this.diffServers(plan)
    const certificates = this.diffCertificates(plan.certificates.files)
    const maps = mapNames.map((name) => diffMap(mapFiles[name], this.contents.maps[name], plan.maps[name]))
    this.contents.maps = plan.maps
    const { socketPath } = this.deps
    await runCommands(socketPath, [...servers.additions, ...certificates.additions])
    await runCommands(socketPath, [
      ...maps.flatMap(({ additions }) => additions),
      ...maps.toReversed().flatMap(({ removals }) => removals),
      ...servers.removals,
      ...certificates.removals,
    ])
  }

  private diffServers(plan: ProxyPlan): Changes {
    const { servers, retired, slotCount, majorVersion } = this.contents
    const changes: Changes = { additions: [], removals: [] }
    for (let slot = 0; slot < slotCount; slot++) {
      const wanted = plan.servers.get(slot) ?? noServers
      for (const backend of backendNames(slot)) {
        const present = servers.get(backend) ?? noServers
        if (present === wanted) continue
        for (const [name, { target }] of wanted) {
          if (present.get(name)?.target === target) continue
          const server = `${backend}/${name}`
          const line = `add server ${server} ${target} ${taskArguments}${majorVersion < 3 ? '' : argumentsSince3(target)}`
          if (retired.get(server)?.target === target) retired.delete(server)
          else changes.additions.push({ line, success: /New server registered/ })
          changes.additions.push({ line: `enable health ${server}` }, { line: `set server ${server} state ready` })
        }
        for (const [name, { target }] of present) {
          if (wanted.has(name)) continue
          changes.removals.push({ line: `set server ${backend}/${name} state maint` })
          retired.set(`${backend}/${name}`, { slot, target, sinceMs: this.deps.clock.monotonicMs() })
        }
        servers.set(backend, wanted)
      }
    }
    return changes
  }

  private diffCertificates(wanted: CertificateFiles): Changes {
    const present = this.contents.certificates
    const changes: Changes = { additions: [], removals: [] }
    if (present === wanted) return changes
    const defaultFile = wanted.get(defaultCertificateFile)
    const fingerprint = defaultFile && new X509Certificate(defaultFile.pem).fingerprint.replaceAll(':', '')
    for (const [path, file] of wanted) {
      if (!present.has(path))
        changes.additions.push(
          { line: `new ssl cert ${path}`, success: /New empty certificate store/ },
          ...storeCertificate(path, file),
          { line: `add ssl crt-list ${certificateListFile}`, payload: `${path} ${file.names}`, success: /Success!/ },
        )
      else if (file === defaultFile && fingerprint !== this.contents.defaultFingerprint)
        changes.additions.push(...storeCertificate(path, file))
    }
    for (const path of present.keys()) {
      if (wanted.has(path)) continue
      changes.removals.push(
        { line: `del ssl crt-list ${certificateListFile} ${path}`, success: /deleted in crtlist/ },
        { line: `del ssl cert ${path}`, success: /deleted!/ },
      )
    }
    this.contents.certificates = wanted
    this.contents.defaultFingerprint = fingerprint
    return changes
  }
}

interface Changes {
  additions: Command[]
  removals: Command[]
}

function areSameServers(present: Servers, wanted: Servers): boolean {
  for (const [name, { target }] of wanted) if (present.get(name)?.target !== target) return false
  return present.size === wanted.size
}

function storeCertificate(path: string, { pem }: CertificateFile): Command[] {
  return [
    { line: `set ssl cert ${path}`, payload: pem, success: /Transaction (created|updated)/ },
    { line: `commit ssl cert ${path}`, success: /Success!/ },
  ]
}

function diffMap(file: string, present: ReadonlyMap<string, string>, wanted: ReadonlyMap<string, string>): Changes {
  const changes: Changes = { additions: [], removals: [] }
  if (present === wanted) return changes
  for (const [key, value] of wanted) {
    if (present.get(key) !== value)
      changes.additions.push({ line: `${present.has(key) ? 'set' : 'add'} map ${file} ${key} ${value}` })
  }
  for (const key of present.keys()) if (!wanted.has(key)) changes.removals.push({ line: `del map ${file} ${key}` })
  return changes
}

/** Parses the lines of `show map`: a reference, the key and the value. */
function parseMap(answer: string): Map<string, string> {
  return new Map([...answer.matchAll(/^0x\w+ (\S+) (\S+)$/gm)].map(([, key = '', value = '']) => [key, value]))
}

/** Parses `show servers state`. It lacks the version of HTTP, which the key of the slot's pool has. */
function parseServers(
  answer: string,
  slots: ReadonlyMap<string, string>,
  nowMs: number,
): Pick<Contents, 'servers' | 'retired'> {
  const protocols = new Map([...slots].map(([key, slot]) => [Number(slot), protocolInKey(key)]))
  const servers = new Map<string, Map<string, { target: string }>>()
  const retired: Contents['retired'] = new Map()
  for (const line of answer.split('\n')) {
    const columns = line.split(' ')
    const [, backend = '', , name = '', address = '', , adminState, weight] = columns
    if (!/^[kf]\d+$/.test(backend)) continue
    const isRelay = relayServers.includes(name)
    const isUntouched = adminState === '0' && weight === (isRelay ? '1' : '0')
    if (isRelay && isUntouched) continue
    const slot = Number(backend.slice(1))
    const [port, usesTls] = [Number(columns[18]), columns[20] === '1']
    const target = serverArguments(address, port, withTls(protocols.get(slot) ?? 'h1', usesTls))
    // A server that somebody has drained or weighted matches no plan. One that has failed its check does.
    const server = { target: isUntouched ? target : '' }
    // The lowest bit is maintenance that a command has set.
    if (Number(adminState) & 1 && !isRelay) retired.set(`${backend}/${name}`, { slot, target, sinceMs: nowMs })
    else servers.set(backend, (servers.get(backend) ?? new Map<string, typeof server>()).set(name, server))
  }
  return { servers, retired }
}

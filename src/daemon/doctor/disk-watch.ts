import { access, constants, readdir, realpath, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Clock } from '#base/clock.js'
import { errnoOf, kindOf } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import type { Container } from '#engine/containers/container.js'
import { diskOf, hasExt4Failed, type Disk, type Space } from '#engine/kernel/own-disk.js'
import type { UserFiles } from '#engine/containers/files/user-files.js'
import { listMounts } from '#engine/kernel/mount.js'
import { countSpareAsFree } from '#engine/volume/room.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { problem, withCode } from './finding.js'
import { diskFinding } from './host-findings.js'
import { Reading, waitBriefly } from './reading.js'

type WatchedContainer = Pick<Container, 'isUp' | 'status' | 'name' | 'record'>

export interface DiskWatchDeps {
  dataRoot: string
  execRoot: string
  listContainers(): readonly WatchedContainer[]
  files: Pick<UserFiles, 'findDisk' | 'readSpace'>
  clock: Clock
}

/** A directory of skep's own, and its disk. */
type OwnDirectory = Disk & { path: string }

/** A path that a container writes to. */
interface WrittenPath {
  /** Changes with each start of the container. */
  key: string
  path: string
  /** The name of the service, or of a container without one. */
  owner: string
  serviceId: string | undefined
}

/** How long the disks of skep's own directories count as known. Those of a container are looked up with each start. */
const ownDisksKeptMs = 5 * 60_000
const findingsMax = 15
const serviceIdsMax = 500
/** With less than this free, programs fail. */
const fullBytes = 2 ** 20

/** Watches the room on the disks beside the data directory's: those with skep's other files, and with containers' data. */
export class DiskWatch {
  private own: { directories: OwnDirectory[]; foundMs: number } | undefined
  /** By the start of a container and a path that it writes to. */
  private disks = new Map<string, Reading<Disk | undefined>>()
  /** By path. A disk that was mounted read-only since still counts for the next container. */
  private lastDisks = new Map<string, Disk>()
  /** By device. */
  private spaces = new Map<string, Reading<Space>>()

  constructor(private readonly deps: DiskWatchDeps) {}

  /** At rest, it makes a few system calls for each further disk. */
  async listFindings(): Promise<Finding[]> {
    const directories = await this.findOwnDirectories()
    const users = await this.findUsers(directories[0]?.device)
    const ofOwn = await Promise.all(directories.slice(1).map((one) => this.checkOwn(one, users.get(one.device) ?? [])))
    for (const { device } of directories) users.delete(device)
    const ofData = await this.checkData(users)
    const all = [...ofOwn.flat(), ...ofData]
    return (['problem', 'warning', 'ok'] as const)
      .flatMap((level) => all.filter(({ Level }) => Level === level))
      .slice(0, findingsMax)
  }

  /** One for each disk, and the data directory first. Admins mount or link other disks at its subdirectories. */
  private async findOwnDirectories(): Promise<OwnDirectory[]> {
    const { dataRoot, execRoot, clock } = this.deps
    if (this.own && clock.monotonicMs() - this.own.foundMs < ownDisksKeptMs) return this.own.directories
    const entries = await readdir(dataRoot, { withFileTypes: true }).catch(() => [])
    const below = entries.filter((entry) => !entry.isFile()).map(({ name }) => join(dataRoot, name))
    const mounts = listMounts()
    const byDevice = new Map<string, OwnDirectory>()
    for (const path of [dataRoot, execRoot, ...below]) {
      const disk = diskOf(await realpath(path).catch(() => dataRoot), mounts)
      if (disk && !byDevice.has(disk.device)) byDevice.set(disk.device, { ...disk, path })
    }
    this.own = { directories: [...byDevice.values()], foundMs: clock.monotonicMs() }
    return this.own.directories
  }

  private async checkOwn(
    { path, device, mountPoint }: OwnDirectory,
    users: readonly WrittenPath[],
  ): Promise<Finding[]> {
    const stats = await statfs(path).catch(() => undefined)
    if (!stats) return []
    const errno = await access(path, constants.W_OK).catch(errnoOf)
    if (errno === 'EROFS' || hasExt4Failed(device, stats))
      return [describeReadOnly(mountPoint, `skep's directory ${path}`, users)]
    const finding = diskFinding(path, await countSpareAsFree(mountPoint, stats), {
      limitsTasks: path === this.deps.execRoot,
    })
    const Remedy = `Free some space in ${mountPoint}, or enlarge it.`
    return [finding.Level === 'ok' ? finding : withCode('disk-filling', { ...finding, Remedy }, path)]
  }

  /** The paths that containers write to, by device. The data directory's own device is left out. */
  private async findUsers(dataRootDevice: string | undefined): Promise<Map<string, (WrittenPath & Disk)[]>> {
    const { files, clock } = this.deps
    const uses = listWrittenPaths(this.deps.listContainers())
    const known = this.disks
    this.disks = new Map(uses.map(({ key }) => [key, known.get(key) ?? new Reading()]))
    await waitBriefly(
      clock,
      uses.flatMap(({ key, path }) => {
        const reading = this.disks.get(key)
        return reading && !reading.isKnown ? reading.refresh(() => files.findDisk(path).catch(unlessSilent)) : []
      }),
    )
    const onOthers = uses.flatMap((use) => {
      const disk = this.disks.get(use.key)?.value ?? this.lastDisks.get(use.path)
      return disk && disk.device !== dataRootDevice ? { ...use, ...disk } : []
    })
    this.lastDisks = new Map(onOthers.map(({ path, device, mountPoint }) => [path, { device, mountPoint }]))
    return groupBy(onOthers, ({ device }) => device)
  }

  private async checkData(byDevice: ReadonlyMap<string, readonly (WrittenPath & Disk)[]>): Promise<Finding[]> {
    const { files, clock } = this.deps
    this.spaces = new Map([...this.spaces].filter(([device]) => byDevice.has(device)))
    await waitBriefly(
      clock,
      [...byDevice].map(([device, [{ path } = { path: '' }]]) =>
        getOrCreate(this.spaces, device, () => new Reading<Space>()).refresh(() => files.readSpace(path)),
      ),
    )
    const findings: Finding[] = []
    for (const [device, users] of byDevice) {
      const stats = this.spaces.get(device)?.value
      const [mountPoint = ''] = users.map((one) => one.mountPoint).sort()
      if (stats)
        findings.push(describeDataDisk({ device, mountPoint }, users, await countSpareAsFree(mountPoint, stats)))
    }
    return findings
  }
}

/** Only a disk that has not answered is worth another question. */
function unlessSilent(thrown: unknown): undefined {
  if (kindOf(thrown) === 'deadline') throw thrown
}

function describeDataDisk({ device, mountPoint }: Disk, users: readonly WrittenPath[], stats: Space): Finding {
  const content = `data of ${listSome([...new Set(users.map(({ owner }) => owner))].sort())}`
  if (stats.isReadOnly || hasExt4Failed(device, stats)) return describeReadOnly(mountPoint, content, users)
  const { check: Check } = problemCodes['data-disk-filling']
  const finding = { ...diskFinding(mountPoint, stats, { limitsTasks: false }), Check }
  if (finding.Level === 'ok') return finding
  const Message = `${finding.Message} It contains ${content}.`
  const Remedy = `Free some space in ${mountPoint}, or enlarge it.`
  const isFull = stats.bavail * stats.bsize < fullBytes || (stats.files > 0 && stats.ffree === 0)
  return withCode(
    'data-disk-filling',
    { ...finding, Message, Remedy, ...(isFull && { ServiceIDs: serviceIdsOf(users) }) },
    mountPoint,
  )
}

function describeReadOnly(mountPoint: string, content: string, users: readonly WrittenPath[]): Finding {
  const { check, remedy } = problemCodes['data-disk-failed']
  const finding = problem(check, `${mountPoint} is read-only. It contains ${content}.`, remedy)
  return withCode('data-disk-failed', { ...finding, ServiceIDs: serviceIdsOf(users) }, mountPoint)
}

function serviceIdsOf(users: readonly WrittenPath[]): string[] {
  return [...new Set(users.flatMap(({ serviceId }) => serviceId ?? []))].slice(0, serviceIdsMax)
}

/** A full disk often ends the task, so a service without a running container counts with its newest one. */
function listWrittenPaths(containers: readonly WatchedContainer[]): WrittenPath[] {
  const serviceOf = ({ record }: WatchedContainer): string => record.config.Labels?.[TaskLabel.serviceName] ?? ''
  if (containers.every(({ record }) => record.mounts.length === 0)) return []
  return [...groupBy(containers, serviceOf)].flatMap(([service, all]) => {
    const running = all.filter(({ isUp, status }) => isUp || status === 'restarting')
    const newest = (): WatchedContainer[] =>
      all.toSorted((a, b) => b.record.state.startedMs - a.record.state.startedMs).slice(0, 1)
    return (running.length > 0 || service === '' ? running : newest()).flatMap(({ name, record }) =>
      record.mounts
        .filter(({ type, readWrite }) => readWrite && (type === 'bind' || type === 'volume'))
        .filter(({ source }) => source.startsWith('/') && !/^\/(dev|proc|sys)(\/|$)/.test(source))
        .map(({ source }) => ({
          key: `${record.state.startedMs} ${source}`,
          path: source,
          owner: service || name,
          serviceId: record.config.Labels?.[TaskLabel.serviceId],
        })),
    )
  })
}

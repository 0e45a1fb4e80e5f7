import { access, constants, readdir, realpath, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Clock } from '#base/clock.js'
import { errnoOf, kindOf } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import type { Container } from '#engine/containers/container.js'
import { diskOf, type Disk, type Space } from '#engine/containers/files/own-disk.js'
import type { UserFiles } from '#engine/containers/files/user-files.js'
import { listMounts } from '#engine/kernel/mount.js'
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

/** How long the disks of skep's own directories count as known. Those of a container are looked up with each start. */
const ownDisksKeptMs = 5 * 60_000
const findingsMax = 15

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

  /** At rest, it makes two system calls for each further disk. */
  async listFindings(): Promise<Finding[]> {
    const directories = await this.findOwnDirectories()
    const ofOwn = await Promise.all(directories.slice(1).map((one) => this.checkOwn(one)))
    const ofData = await this.checkData(new Set(directories.map(({ device }) => device)))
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

  private async checkOwn({ path, mountPoint }: OwnDirectory): Promise<Finding[]> {
    const stats = await statfs(path).catch(() => undefined)
    if (!stats) return []
    const errno = await access(path, constants.W_OK).catch(errnoOf)
    if (errno === 'EROFS') return [describeReadOnly(mountPoint, `skep's directory ${path}`)]
    const finding = diskFinding(path, stats, { limitsTasks: path === this.deps.execRoot })
    const Remedy = `Free some space in ${mountPoint}, or enlarge it.`
    return [finding.Level === 'ok' ? finding : withCode('disk-filling', { ...finding, Remedy }, path)]
  }

  private async checkData(ownDevices: ReadonlySet<string>): Promise<Finding[]> {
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
      return disk && !ownDevices.has(disk.device) ? { ...use, ...disk } : []
    })
    this.lastDisks = new Map(onOthers.map(({ path, device, mountPoint }) => [path, { device, mountPoint }]))
    const byDevice = groupBy(onOthers, ({ device }) => device)
    this.spaces = new Map([...this.spaces].filter(([device]) => byDevice.has(device)))
    await waitBriefly(
      clock,
      [...byDevice].map(([device, [{ path } = { path: '' }]]) =>
        getOrCreate(this.spaces, device, () => new Reading<Space>()).refresh(() => files.readSpace(path)),
      ),
    )
    return [...byDevice].flatMap(([device, users]) => {
      const stats = this.spaces.get(device)?.value
      const [mountPoint = ''] = users.map((one) => one.mountPoint).sort()
      const owners = [...new Set(users.map(({ owner }) => owner))].sort()
      return stats ? describeDataDisk(mountPoint, owners, stats) : []
    })
  }
}

/** Only a disk that has not answered is worth another question. */
function unlessSilent(thrown: unknown): undefined {
  if (kindOf(thrown) === 'deadline') throw thrown
}

function describeDataDisk(mountPoint: string, owners: readonly string[], stats: Space): Finding {
  if (stats.isReadOnly) return describeReadOnly(mountPoint, `data of ${listSome(owners)}`)
  const { check: Check } = problemCodes['data-disk-filling']
  const finding = { ...diskFinding(mountPoint, stats, { limitsTasks: false }), Check }
  if (finding.Level === 'ok') return finding
  const Message = `${finding.Message} It holds data of ${listSome(owners)}.`
  const Remedy = `Free some space in ${mountPoint}, or enlarge it.`
  return withCode('data-disk-filling', { ...finding, Message, Remedy }, mountPoint)
}

function describeReadOnly(mountPoint: string, content: string): Finding {
  const { check, remedy } = problemCodes['data-disk-failed']
  const finding = problem(check, `${mountPoint} is read-only. It holds ${content}.`, remedy)
  return withCode('data-disk-failed', finding, mountPoint)
}

/** A full disk often ends the task, so a service without a running container counts with its newest one. */
function listWrittenPaths(containers: readonly WatchedContainer[]): { key: string; path: string; owner: string }[] {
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
        .map(({ source }) => ({ key: `${record.state.startedMs} ${source}`, path: source, owner: service || name })),
    )
  })
}

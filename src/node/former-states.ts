import { existsSync } from 'node:fs'
import { cp, mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { ExpiryClock } from '#base/clock-watch.js'
import { syncFileSystem } from '#engine/kernel/files.js'
import { writeFileAtomic } from '#sys/atomic-file.js'

/** With these beside the log, a directory can take the place of `<data-root>/swarm`. */
const companions = ['raft-key.json', 'certificates', 'state.json']
/** Exists in a state whose manager was dropped although its node is still a manager. */
const droppedMark = 'dropped'
const statesMax = 3
/** A state has the swarm's secrets, so it expires unless it is marked. */
const unmarkedLifeMs = 7 * 24 * 3_600_000

export interface FormerState {
  path: string
  timeMs: number
  isDropped: boolean
}

/** The states of the swarm that this node has given up on another's word, in `<data-root>/swarm/set-aside/TIME`. */
export class FormerStates {
  private readonly root: string
  /** The manager's certificates, from a demotion until the log is gone. */
  private readonly held: string
  private readonly expiries: ExpiryClock

  /** `folder` is `<data-root>/swarm`. */
  constructor(
    private readonly folder: string,
    private readonly clock: Clock,
  ) {
    this.expiries = new ExpiryClock(clock)
    this.root = join(folder, 'set-aside')
    this.held = join(folder, 'manager-certificates')
  }

  /** Call it before a demotion replaces the certificate, because only a manager's opens a state. */
  async holdCertificates(): Promise<void> {
    const partial = `${this.held}.partial`
    await this.releaseCertificates()
    await cp(join(this.folder, 'certificates'), partial, { recursive: true })
    await rename(partial, this.held)
  }

  async releaseCertificates(): Promise<void> {
    for (const path of [this.held, `${this.held}.partial`]) await remove(path)
  }

  /** Moves the Raft log here, if there is one. May be repeated after a crash. */
  async add({ isDropped }: Pick<FormerState, 'isDropped'>): Promise<void> {
    const log = join(this.folder, 'raft')
    if ((await readdir(log).catch(() => [])).length === 0) return
    const earlier = await this.list()
    for (const { path } of earlier) if (!existsSync(join(path, 'raft'))) await remove(path)
    const target = join(this.root, String(Math.max(Math.floor(this.clock.nowMs()), (earlier[0]?.timeMs ?? 0) + 1)))
    await mkdir(target, { recursive: true, mode: 0o700 })
    for (const name of companions.filter((one) => existsSync(join(this.folder, one))))
      await cp(join(this.folder, name), join(target, name), { recursive: true })
    if (existsSync(this.held)) await cp(this.held, join(target, 'certificates'), { recursive: true })
    if (isDropped) await writeFileAtomic(join(target, droppedMark), '')
    await syncFileSystem(target)
    // The directory may be a mount point, or in a lower layer of an overlay. The caller then removes the original.
    await rename(log, join(target, 'raft')).catch(() => cp(log, join(target, 'raft'), { recursive: true }))
    await syncFileSystem(target)
    const others = (await this.list()).filter(({ path }) => path !== target)
    const markedFirst = others.toSorted((a, b) => Number(b.isDropped) - Number(a.isDropped))
    for (const { path } of markedFirst.slice(statesMax - 1)) await remove(path)
  }

  /** This node has been demoted, which explains its removal from the managers. */
  async unmarkAll(): Promise<void> {
    for (const { path } of await this.list()) await rm(join(path, droppedMark), { force: true })
  }

  /** Removes the states that have expired, and returns the others. */
  async sweep(): Promise<FormerState[]> {
    const all = await this.list()
    const expired = all.filter(
      ({ timeMs, isDropped }) => !isDropped && this.expiries.hasPassed(timeMs + unmarkedLifeMs),
    )
    for (const { path } of expired) await remove(path)
    return all.filter((state) => !expired.includes(state))
  }

  /** The newest is first. */
  private async list(): Promise<FormerState[]> {
    if (!existsSync(this.root)) return []
    return (await readdir(this.root))
      .filter((name) => /^\d{1,15}$/.test(name))
      .map((name) => ({
        path: join(this.root, name),
        timeMs: Number(name),
        isDropped: existsSync(join(this.root, name, droppedMark)),
      }))
      .sort((a, b) => b.timeMs - a.timeMs)
  }
}

const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true })

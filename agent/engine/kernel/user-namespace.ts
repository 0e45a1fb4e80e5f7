import { closeSync, openSync, readlinkSync, writeFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { internal, messageOf } from '#base/errors.js'
import { rootOwner, type FileOwner, type IdMapping, type IdRange } from '#model/containers/id-mapping.js'
import { hasOutput, spawnWithFds } from './spawn.js'

/**
 * An open user namespace, which exists at least as long as this object. Only a process with a single thread can enter
 * one, so a small program makes it, and others enter it by its path.
 */
export class UserNamespace implements Disposable {
  private readonly open: number[]

  private constructor(
    readonly mapping: IdMapping,
    /** Its descriptor. */
    readonly fd: number,
    private readonly networkFd?: number,
  ) {
    this.open = networkFd === undefined ? [fd] : [fd, networkFd]
  }

  /**
   * Creates one, with a network namespace that belongs to it: only there, its root may configure interfaces. `unshare` is
   * the path of that program. Throws `internal` with its message.
   */
  static async create(mapping: IdMapping, unshare: string): Promise<UserNamespace> {
    const helper = spawnWithFds(unshare, ['--user', '--net', 'cat'], {
      descriptors: ['input', 'output', 'output'],
      env: { PATH: '/usr/local/bin:/usr/bin:/bin' },
    })
    const input = helper.writer(0)
    const problem = text(helper.reader(2)).catch(() => '')
    try {
      // `cat` answers, so the namespaces exist.
      const answer = hasOutput(helper.reader(1))
      input.write('.')
      if (!(await answer)) {
        await helper.ended
        throw new Error((await problem).trim())
      }
      const folder = `/proc/${helper.pid}`
      writeFileSync(`${folder}/uid_map`, mapText(mapping.uids))
      writeFileSync(`${folder}/gid_map`, mapText(mapping.gids))
      return new UserNamespace(mapping, openSync(`${folder}/ns/user`, 'r'), openSync(`${folder}/ns/net`, 'r'))
    } catch (thrown) {
      throw internal(`cannot make a user namespace: ${messageOf(thrown)}`, thrown)
    } finally {
      input.end()
    }
  }

  /** The one of a running process, whose ids are known. Throws the file system's error if it has ended. */
  static ofProcess(pid: number, mapping: IdMapping): UserNamespace {
    return new UserNamespace(mapping, openSync(`/proc/${pid}/ns/user`, 'r'))
  }

  /** Whether two processes are in the same one. */
  static isShared(pid: number, other: number): boolean {
    return readlinkSync(`/proc/${pid}/ns/user`) === readlinkSync(`/proc/${other}/ns/user`)
  }

  /** A file by which other processes enter it, until this is disposed. */
  get path(): string {
    return `/proc/${process.pid}/fd/${this.fd}`
  }

  /** A file by which other processes enter its network namespace. Undefined unless it was created here. */
  get networkPath(): string | undefined {
    return this.networkFd === undefined ? undefined : `/proc/${process.pid}/fd/${this.networkFd}`
  }

  /** The host's ids of its root. */
  get root(): FileOwner {
    return rootOwner(this.mapping)
  }

  [Symbol.dispose](): void {
    // Closing one twice could close another file's descriptor.
    for (const fd of this.open.splice(0)) closeSync(fd)
  }
}

/** The kernel's format: a line for each range (user_namespaces(7)). */
function mapText(ranges: readonly IdRange[]): string {
  return ranges.map(({ inside, outside, count }) => `${inside} ${outside} ${count}\n`).join('')
}

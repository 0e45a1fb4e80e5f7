import { execFileSync } from 'node:child_process'
import { constants, openSync, readdirSync, readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

/**
 * Writes each row into a numbered file, and then acknowledges it. Like a database, it keeps its position in memory, so
 * two writers on one volume overwrite each other's rows.
 */
export const writerScript = `cd /data; n=$(ls | sort -n | tail -1)
while n=$((n + 1)); do echo $HOSTNAME-$n >$n && echo $VOLUME $HOSTNAME-$n >/acknowledged; sleep 0.25; done`

export interface Row {
  volume: string
  /** Begins with the short id of the writer's container. */
  id: string
  /** It was written before this time. */
  heardMs: number
}

/** Records which rows were acknowledged, and what may have become of them. */
export class Ledger implements Disposable {
  readonly rows: Row[] = []
  /** Rows that the live volume may lack, because the user has chosen so. They still have to be in some copy. */
  private readonly leftBehind = new Set<string>()
  /** Rows that the user has deleted, or whose loss skep has stated. */
  private readonly lost = new Set<string>()
  private readonly pipe: Socket

  /** Writers acknowledge through a named pipe, which works in a read-only mount, and so is no data of their task. */
  constructor(readonly pipePath: string) {
    execFileSync('mkfifo', [pipePath])
    this.pipe = new Socket({ fd: openSync(pipePath, constants.O_RDWR | constants.O_NONBLOCK), writable: false })
    createInterface(this.pipe).on('line', (line) => {
      const [volume = '', id = ''] = line.split(' ')
      this.rows.push({ volume, id, heardMs: Date.now() })
    })
  }

  /** The rows that have to be in the live volume, of those that were acknowledged from `sinceMs` on. */
  listLive(volume: string, sinceMs = 0): string[] {
    const rows = this.rows.filter((row) => row.volume === volume && row.heardMs >= sinceMs)
    return rows.map(({ id }) => id).filter((id) => !this.leftBehind.has(id))
  }

  /** The rows that have to be in some copy. */
  listOwed(volume: string): string[] {
    return this.rows.filter((row) => row.volume === volume && !this.lost.has(row.id)).map(({ id }) => id)
  }

  leaveBehind(ids: readonly string[]): void {
    for (const id of ids) this.leftBehind.add(id)
  }

  writeOff(ids: readonly string[]): void {
    this.leaveBehind(ids)
    for (const id of ids) this.lost.add(id)
  }

  /** The live volume has been replaced with a copy that has these rows. */
  goBackTo(volume: string, ids: readonly string[]): void {
    this.leaveBehind(this.listLive(volume))
    for (const id of ids) this.leftBehind.delete(id)
  }

  [Symbol.dispose](): void {
    this.pipe.destroy()
  }
}

/** The ids of the rows in a directory, by their paths. */
export function readRowFiles(folder: string): Map<string, string> {
  const paths = readdirSync(folder).flatMap((name) => (/^\d+$/.test(name) ? join(folder, name) : []))
  return new Map(paths.map((path) => [path, readFileSync(path, 'utf8').trim()] as const).filter(([, id]) => id !== ''))
}

export const readRows = (folder: string): string[] => [...readRowFiles(folder).values()]

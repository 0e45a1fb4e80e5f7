import { invalid } from '#base/errors.js'

/** A limit of `--ulimit`. -1 means no limit. */
export interface Ulimit {
  Name: string
  Soft: number
  Hard: number
}

/** The kernel's limits, `RLIMIT_*`, in lower case. */
const names = [
  'core',
  'cpu',
  'data',
  'fsize',
  'locks',
  'memlock',
  'msgqueue',
  'nice',
  'nofile',
  'nproc',
  'rss',
  'rtprio',
  'rttime',
  'sigpending',
  'stack',
]

/** Throws `invalid` for an unknown name, or a soft limit above the hard one. */
export function checkUlimit({ Name, Soft, Hard }: Ulimit): void {
  if (!names.includes(Name)) throw invalid(`invalid ulimit type: ${Name}`)
  if (Hard !== -1 && (Soft === -1 || Soft > Hard))
    throw invalid(`ulimit soft limit must be less than or equal to hard limit: ${Soft} > ${Hard}`)
}

/** `nofile=1024:2048`; -1 means no limit. */
export function parseUlimit(text: string): Ulimit {
  const match = /^([^=]+)=(-?\d+)(?::(-?\d+))?$/.exec(text)
  if (!match) throw invalid(`invalid ulimit argument: ${text}`)
  const [, name = '', soft, hard = soft] = match
  const limit = { Name: name, Soft: Number(soft), Hard: Number(hard) }
  checkUlimit(limit)
  return limit
}

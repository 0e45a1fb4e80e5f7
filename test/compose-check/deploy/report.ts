/** Asks the probe in a container what it sees. One request gets the whole report, without an `exec`. */
import { request } from 'node:http'
import { text } from 'node:stream/consumers'
import { connectFrom } from '../../lab/underlay.js'
import { keptFile, type Facts } from './compare.js'
import { connects, type DraftService } from './draft.js'
import type { Project } from './project.js'

const cgroupFiles = [
  ...['memory.max', 'memory.low', 'memory.swap.max', 'cpu.max', 'cpu.weight', 'cpuset.cpus', 'pids.max', 'io.max'],
  ...['limit_in_bytes', 'soft_limit_in_bytes', 'memsw.limit_in_bytes', 'swappiness', 'oom_control'].map(
    (name) => `memory/memory.${name}`,
  ),
  ...['cfs_quota_us', 'cfs_period_us', 'shares'].map((name) => `cpu/cpu.${name}`),
  ...['cpuset/cpuset.cpus', 'pids/pids.max', 'blkio/blkio.throttle.*_device'],
].map((name) => `/sys/fs/cgroup/${name}`)
const sysctls = ['core/somaxconn', 'ipv4/ip_unprivileged_port_start', 'ipv4/ping_group_range'].map(
  (name) => `/proc/sys/net/${name}`,
)
const ofProcess = ['status', 'limits', 'mountinfo', 'oom_score_adj'].map((name) => `/proc/$PROBE_PID/${name}`)

/** A bind to the port that the probe has taken fails in either case. The error tells whether the address is the container's. */
const canListenOn = (name: string): string =>
  `resolve ${name}; case $(httpd -f -p $address:$PORT 2>&1) in *"in use"*) echo yes;; esac`

/** `mark` names the file that the probe leaves in each of its directories. */
export async function askProbe(pid: number, project: Project, service: DraftService, mark: string): Promise<Facts> {
  const others = project.services.filter(({ isOneShot }) => !isOneShot)
  const written = service.stores.filter((path) => !service.borrowed.includes(path))
  const checks: Record<string, string> = {
    files: `grep -sH '' ${[...ofProcess, ...cgroupFiles, ...sysctls].join(' ')}`,
    variables: 'tr "\\0" "\\n" </proc/$PROBE_PID/environ',
    'host name': 'read name </proc/sys/kernel/hostname; echo $name',
    'command line': 'echo "$PROBE_CALL"',
    directory: 'cd -P /proc/$PROBE_PID/cwd && echo $PWD',
    'is process 1': '[ $PROBE_PID = 1 ] && echo yes || echo no',
    'standard streams':
      'for n in 0 1; do f=/proc/$PROBE_PID/fd/$n; if [ $f -ef /dev/null ]; then echo null; elif [ -c $f ]; then echo terminal; else echo open; fi; done',
    'listens on its host name': canListenOn('$name'),
    'listens on its name': service.isSingle ? canListenOn(service.name) : ':',
    ...Object.fromEntries(
      others.flatMap(({ names, port }) => names.map((name) => [`reaches ${name}`, connects(name, port)])),
    ),
    ...Object.fromEntries(written.map((path) => [`writes to ${path}`, `true >${path}/${mark} && echo yes`])),
    marks: `for path in ${service.stores.map((path) => `${path}/mark-*`).join(' ')}; do [ ! -e $path ] || echo $path; done`,
    ...service.checks,
  }
  const script = Object.entries(checks).map(([name, command]) => `echo; echo '#${name}'; { ${command}; } 2>/dev/null`)
  const sections = (await post(pid, service.port, `${script.join('\n')}\necho; echo '#end'`)).split('\n#').slice(1)
  const facts: Facts = new Map()
  for (const section of sections) {
    const [name = '', ...lines] = section.trim().split('\n')
    if (name === 'files') for (const line of lines) readLine(line, facts)
    else if (name === 'variables') for (const line of lines) facts.set(`variable ${line.split('=', 1)[0]}`, line)
    else if (name === 'marks') for (const path of lines) facts.set(`${keptFile}${path}`, 'yes')
    else if (lines.length > 0) facts.set(name, lines.join(', '))
  }
  if (sections.at(-1)?.trim() !== 'end') throw new Error(`the report of ${service.name} is cut off`)
  return facts
}

/** Reads a line of one of the kernel's files, after the file's path. */
function readLine(line: string, facts: Facts): void {
  const [, path = '', value = ''] = /^([^:]*):(.*)/.exec(line) ?? []
  const file = path.slice(path.lastIndexOf('/') + 1)
  const words = value.trim().split(/\s+/)
  if (path.startsWith('/proc/sys/')) facts.set(`sysctl ${path.slice('/proc/sys/'.length)}`, words.join(' '))
  else if (path.startsWith('/sys/')) {
    // The other lines of memory.oom_control are counters.
    if (!facts.has(`cgroup ${file}`)) facts.set(`cgroup ${file}`, value)
  } else if (file === 'oom_score_adj') facts.set(file, value)
  else if (file === 'limits')
    facts.set(`limit ${value.slice(0, 26).trim()}`, value.slice(26).trim().replaceAll(/\s+/g, ' '))
  else if (file === 'mountinfo') readMount(words, facts)
  else if (/^(Umask|Uid|Gid|Groups|Cap(Prm|Eff|Bnd|Amb)|NoNewPrivs|Seccomp):/.test(value))
    facts.set(`status ${words[0]?.slice(0, -1)}`, words.slice(1).join(' '))
}

/** The fields are those of proc_pid_mountinfo(5). */
function readMount(fields: readonly string[], facts: Facts): void {
  const [, , , root, target = '', flags = ''] = fields
  // What an engine hides in /proc and /sys, and where it puts its own files, is no promise to programs.
  if (/^\/(proc\/|sys\/|dev\/(?!shm$))|-init$/.test(target)) return
  const [type, , ofFileSystem = ''] = fields.slice(fields.indexOf('-') + 1)
  const options = [
    ...flags.split(',').filter((flag) => ['ro', 'rw', 'nosuid', 'nodev', 'noexec', 'noatime'].includes(flag)),

    ...(type === 'tmpfs' && root === '/'
      ? ['tmpfs', ...ofFileSystem.split(',').filter((one) => one.includes('='))]
      : []),
  ]
  facts.set(`mount ${target}`, options.join(','))
}

/** From within the container's network, so that it needs no route or published port. */
function post(pid: number, port: number, script: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const createConnection = () => connectFrom(`/proc/${pid}/ns/net`, '127.0.0.1', port)
    request({ method: 'POST', path: '/cgi-bin/run', createConnection, signal: AbortSignal.timeout(60_000) })
      .on('response', (response) => resolve(text(response)))
      .on('error', reject)
      .end(script)
  })
}

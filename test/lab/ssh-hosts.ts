import { once } from 'node:events'
import { appendFileSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { dirname, join } from 'node:path'
import { messageOf } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import { execOk } from '#sys/exec.js'
import { pathWithDocker } from '../support/hosts/docker-client.js'
import type { Lab } from './lab.js'
import type { LabHost } from './lab-host.js'
import { programsFolder, repositoryRoot } from './lab-paths.js'

/** The command line of a host, whose /run/skep.sock leads to the lab's daemon. */
export const skepScript = `#!/bin/sh\nexec ${joinWords([process.execPath, join(programsFolder, 'skep')])} "$@"`

function writeFiles(directory: string, files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    const path = join(directory, name)
    mkdirSync(dirname(path), { recursive: true })
    // An absolute link would lead out of the directory.
    rmSync(path, { force: true })
    writeFileSync(path, text && `${text}\n`, { mode: 0o755 })
  }
}

/**
 * Makes the lab's hosts reachable as `ssh://host1` and so on, through a real sshd. Each login is confined to the host's
 * network namespace and to an overlay of the machine's files, so the real apt and dpkg leave the machine alone. Only
 * systemctl is a stand-in: it asks the lab to restart the daemon. The user `guest` has no sudo.
 */
export class SshHosts implements Disposable {
  private readonly directory: string
  private readonly servers: Server[] = []
  /** Runs before a host's daemon is restarted. If it throws, systemctl fails. */
  beforeRestart: (host: LabHost) => unknown = () => undefined

  private constructor(lab: Lab) {
    this.directory = join(lab.folder, 'ssh')
  }

  /** `settings` are further lines of the client's ssh_config. */
  static async create(lab: Lab, sshd: string, settings = ''): Promise<SshHosts> {
    const hosts = new SshHosts(lab)
    const at = (name: string): string => join(hosts.directory, name)
    mkdirSync(hosts.directory)
    await execOk('mount', ['-t', 'tmpfs', 'tmpfs', hosts.directory])
    for (const name of ['client', 'server'])
      await execOk('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at(name)])
    writeFiles(hosts.directory, {
      'bin/ssh': `#!/bin/sh\necho "$*" >>${at('commands')}\nPATH='${process.env['PATH']}' exec ssh -F ${at('config')} "$@"`,
      known: `host?,h? ${readFileSync(at('server.pub'), 'utf8')}`,
      config: `${settings}\nIdentityFile ${at('client')}\nUserKnownHostsFile ${at('known')}\nBatchMode yes`,
    })
    for (const host of lab.hosts) await hosts.serve(host, realpathSync(sshd))
    appendFileSync(at('config'), 'Host *\nProxyCommand false\n')
    return hosts
  }

  /** The environment in which `ssh` finds the hosts. */
  get env(): { PATH: string } {
    return { PATH: [join(this.directory, 'bin'), programsFolder, dirname(process.execPath), pathWithDocker].join(':') }
  }

  /** All command lines of `ssh` so far. */
  get commands(): string {
    return readFileSync(join(this.directory, 'commands'), 'utf8')
  }

  /** A path of a host, as the test sees it. */
  path(host: LabHost, path = ''): string {
    return join(this.directory, host.name, 'root', path)
  }

  /** Writes executable files on a host. */
  write(host: LabHost, files: Record<string, string>): void {
    writeFiles(this.path(host), files)
  }

  /** A silent host takes a login and never answers it, so ssh times out as with a host that has no power. */
  setSilent(host: LabHost, isSilent: boolean): void {
    const mark = join(this.directory, host.name, 'silent')
    if (isSilent) writeFileSync(mark, '')
    else rmSync(mark)
  }

  /** From now on, the key of the host with this name looks changed. */
  knowWrongKey(name: string): void {
    appendFileSync(join(this.directory, 'known'), `${name} ${readFileSync(join(this.directory, 'client.pub'), 'utf8')}`)
  }

  /** Makes a small package with the real one's start of the service. A host that has it runs `daemon`. */
  async makePackage(file: string, version: string, daemon: readonly string[]): Promise<string> {
    const path = join(this.directory, file)
    const architecture = (await execOk('dpkg', ['--print-architecture'])).trim()
    const steps = readFileSync(join(repositoryRoot, 'scripts/package/service.sh'), 'utf8')
    writeFiles(`${path}.tree`, {
      'DEBIAN/control': `Package: skep\nVersion: ${version}\nArchitecture: ${architecture}\nMaintainer: skep\nDescription: skep`,
      'DEBIAN/postinst': `#!/bin/sh\nset -e\n${steps}\nstart_service "$2"`,
      'usr/bin/skep': skepScript,
      'usr/lib/skep/daemon': JSON.stringify(daemon),
    })
    await execOk('dpkg-deb', ['--build', `${path}.tree`, path])
    return path
  }

  [Symbol.dispose](): void {
    for (const server of this.servers) server.close()
  }

  private async serve(host: LabHost, sshd: string): Promise<void> {
    const [own, root] = [join(this.directory, host.name), this.path(host)]
    for (const name of ['upper', 'work', 'root']) mkdirSync(join(own, name), { recursive: true })
    await execOk('mount', [
      '-t',
      'overlay',
      '-o',
      `lowerdir=/,upperdir=${own}/upper,workdir=${own}/work`,
      'overlay',
      root,
    ])
    // These would tell of the machine's own packages, mirrors and daemons.
    for (const path of ['run', 'etc/apt', 'etc/docker', 'var/lib', 'var/cache', 'usr/local/bin', 'root']) {
      mkdirSync(join(root, path), { recursive: true })
      await execOk('mount', ['-t', 'tmpfs', '-o', 'mode=755', 'tmpfs', join(root, path)])
    }
    const directories =
      'run/systemd/system var/empty var/lib/dpkg/updates var/lib/dpkg/info var/lib/apt/lists/partial var/cache/apt/archives/partial etc/apt/apt.conf.d etc/apt/preferences.d etc/apt/sources.list.d'
    for (const path of directories.split(' ')) mkdirSync(join(root, path), { recursive: true })
    for (const path of ['usr/bin/sudo', 'usr/bin/skep']) rmSync(join(root, path), { force: true })
    await execOk('ln', ['-s', host.socketPath, join(root, 'run/skep.sock')])
    await execOk('cp', [join(this.directory, 'server'), join(this.directory, 'client.pub'), join(root, 'etc')])
    this.write(host, {
      'var/lib/dpkg/status': '',
      'etc/passwd':
        'root:x:0:0::/root:/bin/sh\nguest:x:1000:1000::/:/bin/sh\nsshd:x:99:99::/:/bin/false\n_apt:x:42:42::/:/bin/false',
      'etc/shadow': 'root:*:::::::\nguest:*:::::::',
      'etc/sshd_config':
        'HostKey /etc/server\nAuthorizedKeysFile /etc/client.pub\nStrictModes no\nSetEnv PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      'usr/bin/systemctl':
        '#!/bin/sh\nexec curl -s --fail-with-body --unix-socket /run/systemctl "http://localhost/$1"',
    })
    // Logins are root and see the machine's processes, so they must not find the real programs.
    for (const name of ['reboot', 'shutdown', 'poweroff', 'halt'])
      this.write(host, { [`usr/sbin/${name}`]: '#!/bin/sh\necho "use RebootingHosts instead" >&2\nexit 1' })
    const shared = [repositoryRoot, dirname(dirname(sshd)), host.folder]
    writeFiles(own, {
      login: `#!/bin/sh -e
[ ! -e ${own}/silent ] || { cat >/dev/null; exit; }
for path in ${joinWords(shared)}; do mkdir -p "${root}$path"; mount --bind -o ro "$path" "${root}$path"; done
node=${joinWords([process.execPath])}
[ -e "${root}$node" ] || install -D /dev/null "${root}$node"
mount --bind -o ro "$node" "${root}$node"
mount --bind -o ro /dev ${root}/dev
mount -t proc proc ${root}/proc
exec nsenter --net=${host.netns} setpriv --bounding-set -sys_boot,-sys_admin,-sys_time,-sys_module \\
  chroot ${root} ${joinWords([sshd])} -i -f /etc/sshd_config`,
    })
    // The key of `strangerN` is not known.
    const names = `host${host.n} ${host.name} stranger${host.n}`
    appendFileSync(join(this.directory, 'config'), `Host ${names}\nProxyCommand unshare --mount ${own}/login\n`)
    const server = createServer(({ url }, response) => {
      if (url !== '/restart') response.end(url === '/show' ? `MainPID=${host.running ? host.daemon?.pid : 0}` : '')
      else
        this.restart(host).then(
          () => response.end(),
          (thrown: unknown) => response.writeHead(500).end(`${messageOf(thrown)}\n`),
        )
    })
    this.servers.push(server)
    await once(server.listen(join(root, 'run/systemctl')), 'listening')
  }

  private async restart(host: LabHost): Promise<void> {
    await this.beforeRestart(host)
    await host.downgrade(JSON.parse(readFileSync(this.path(host, 'usr/lib/skep/daemon'), 'utf8')) as string[])
  }
}

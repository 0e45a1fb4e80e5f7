import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execOk } from '#sys/exec.js'
import { pathWithDocker } from './docker-client.js'

/** With `env`, each `ssh nobody@HOST` starts a real sshd without a port, which forces `command`. With `netns`, it runs in that network namespace, and forwards ports to its loopback address. */
export async function serveSsh(
  directory: string,
  sshd: string,
  command: string,
  netns?: string,
): Promise<{ env: { PATH: string }; readLogins: () => string }> {
  const at = (name: string): string => join(directory, name)
  mkdirSync(directory)
  for (const name of ['client', 'server']) await execOk('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at(name)])
  const forwarding = netns ? 'port-forwarding,permitopen="127.0.0.1:*",' : ''
  const files = {
    authorized_keys: `restrict,${forwarding}command="${command}" ${readFileSync(at('client.pub'), 'utf8')}`,
    passwd: 'nobody:x:65534:65534::/:/bin/sh',
    sshd_config: `HostKey ${at('server')}\nAuthorizedKeysFile ${at('authorized_keys')}\nStrictModes no`,
    // As root, sshd needs a user and a directory of its own. The capability lets it reach this checkout and the socket.
    serve: `#!/bin/sh\necho login >>${at('logins')}\nmount --bind ${at('passwd')} /etc/passwd
exec setpriv --reuid 65534 --inh-caps +dac_override --ambient-caps +dac_override ${sshd} -i -f ${at('sshd_config')}`,
    config: `IdentityFile ${at('client')}\nUserKnownHostsFile ${at('known')}\nStrictHostKeyChecking accept-new
ProxyCommand ${netns ? `nsenter --net=${netns} ` : ''}unshare --mount ${at('serve')}`,
    ssh: `#!/bin/sh\nPATH='${process.env['PATH']}' exec ssh -F ${at('config')} "$@"`,
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), `${text}\n`, { mode: 0o755 })
  const env = { PATH: `${directory}:${pathWithDocker}` }
  return { env, readLogins: () => readFileSync(at('logins'), 'utf8') }
}

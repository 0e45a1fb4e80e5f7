import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'

/** unbound on port 53 of a lab's host. The settings are from unbound.conf(5). */
export class Unbound implements AsyncDisposable {
  private constructor(private readonly child: ChildProcess) {}

  /** The authoritative server of the root zone, at the host's address. The records are lines of a zone file. */
  static serveRoot(host: LabHost, folder: string, records: readonly string[]): Promise<Unbound> {
    const file = join(folder, 'root.zone')
    const apex = ['$TTL 60', '. SOA ns.test. nobody.test. 1 60 60 60 0', '. NS ns.test.', `ns.test. A ${host.ipv4}`]
    writeFileSync(file, [...apex, ...records, ''].join('\n'))
    return Unbound.start(host, folder, host.ipv4, ['auth-zone:', 'name: "."', `zonefile: "${file}"`])
  }

  /** A resolver on loopback that knows only that root. It mixes the case of names, as that of Let's Encrypt does. */
  static resolve(host: LabHost, folder: string): Promise<Unbound> {
    const settings = ['use-caps-for-id: yes', 'stub-zone:', 'name: "."', `stub-addr: ${host.ipv4}`]
    return Unbound.start(host, folder, '127.0.0.1', settings)
  }

  private static async start(host: LabHost, folder: string, address: string, settings: string[]): Promise<Unbound> {
    const file = join(folder, `unbound-${address}.conf`)
    const common = [
      ...['server:', `interface: ${address}`, 'access-control: 0.0.0.0/0 allow_snoop', 'module-config: "iterator"'],
      ...['username: ""', 'chroot: ""', 'pidfile: ""', `directory: "${folder}"`, 'use-syslog: no'],
      'local-zone: "test." nodefault',
    ]
    writeFileSync(file, [...common, ...settings, ''].join('\n'))
    const child = host.spawn('/usr/sbin/unbound', ['-d', '-c', file])
    let log = ''
    child.stderr?.on('data', (chunk) => (log += String(chunk)))
    await eventually('unbound serves', () => log.includes('start of service') || assert.fail(log))
    return new Unbound(child)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit')
  }
}

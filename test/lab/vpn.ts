import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import { newKeyPair } from '#engine/network/drivers/wireguard/keys.js'
import { UapiConnection } from '#engine/network/drivers/wireguard/uapi-connection.js'
import { socketPathOf } from '#engine/network/drivers/wireguard/userspace.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../support/eventually.js'
import type { LabHost } from './lab-host.js'

/** The interface, port, subnet, MTU, routing table and rule are those of Tailscale on Linux. */
export const vpnInterface = 'tailscale0'
export const vpnPort = 41641
export const vpnSubnet = '100.64.0.0/10'
const mtu = 1280
const table = 52
const rulePriority = 5270

export const vpnAddressOf = (n: number): string => `100.64.0.${n}`

/** wireguard-go names its socket after the interface, in one directory for the whole machine. So each begins with a unique name. */
const prefixOf = (labName: string): string => `vpn${labName.slice(-6)}-`

/**
 * A WireGuard mesh between a lab's hosts and a laptop. It is wireguard-go on every kernel, as Tailscale is. Its processes
 * are outside of the hosts' folders, so a host has its VPN again right after a power cut, unless `down` was called.
 */
export class Vpn {
  constructor(
    private readonly labName: string,
    private readonly hosts: readonly LabHost[],
    /** A member without a daemon. */
    readonly laptop: LabHost,
  ) {}

  /** Removes the sockets that the killed processes of a lab have left. */
  static removeSockets(labName: string): void {
    const folder = dirname(socketPathOf(''))
    if (!existsSync(folder)) return
    for (const name of readdirSync(folder))
      if (name.startsWith(prefixOf(labName))) rmSync(join(folder, name), { force: true })
  }

  /** Connects all members, and waits until each has a session with each other one. */
  async start(): Promise<void> {
    // A host behind NAT comes last: it begins its sessions, and would try again only after five seconds.
    const members = this.members
      .toSorted((a, b) => Number(a.isBehindNat) - Number(b.isBehindNat))
      .map((host) => ({ host, ...newKeyPair() }))
    for (const [at, { host, privateKey }] of members.entries()) {
      const name = `${prefixOf(this.labName)}${host.n}`
      host.spawn('wireguard-go', ['-f', name], { stdio: 'ignore', cwd: '/', detached: true }).unref()
      const device = await eventually(`WireGuard answers on ${host.name}`, () =>
        UapiConnection.open(socketPathOf(name), systemClock),
      )
      runIp(host, [`link set ${name} mtu ${mtu}`, `rule add priority ${rulePriority} lookup ${table}`])
      const peers = members
        .filter((peer) => peer.host !== host)
        .map(({ host: { n, publicAddress }, publicKey }) => ({
          publicKey,
          address: publicAddress,
          port: vpnPort,
          allowedIp: `${vpnAddressOf(n)}/32`,
        }))
      await device.configure({ settings: { privateKey, port: vpnPort }, set: peers })
      runIp(host, [`link set ${name} name ${vpnInterface}`])
      this.up(host)
      const hasSessions = async (): Promise<boolean> =>
        (await device.read()).peers.filter((peer) => peer.lastHandshakeSeconds > 0).length >= at
      await eventually(`${host.name} has its VPN sessions`, hasSessions, { timeoutMs: 20_000 })
      device.close()
    }
  }

  /** Takes the address and the routes away, as an expired key does. The interface stays. */
  down(host: LabHost): void {
    runIp(host, [`address flush dev ${vpnInterface}`, `link set ${vpnInterface} down`])
  }

  up(host: LabHost): void {
    const peers = this.members.filter((peer) => peer !== host)
    runIp(host, [
      `address replace ${vpnAddressOf(host.n)}/32 dev ${vpnInterface}`,
      `link set ${vpnInterface} up`,
      ...peers.map(({ n }) => `route replace ${vpnAddressOf(n)} dev ${vpnInterface} table ${table}`),
    ])
  }

  private get members(): LabHost[] {
    return [...this.hosts, this.laptop]
  }
}

function runIp(host: LabHost, commands: readonly string[]): void {
  inNetns(host.netns, () => execFileSync('ip', ['-batch', '-'], { input: `${commands.join('\n')}\n` }))
}

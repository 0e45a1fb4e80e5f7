import { execFileSync } from 'node:child_process'
import { isRunning, type RunningContainer } from '../../support/clusters/containers.js'

const runIn = ({ pid }: RunningContainer, command: readonly string[], input = ''): string =>
  execFileSync('nsenter', [`--net=/proc/${pid}/ns/net`, ...command], { input, encoding: 'utf8' })

const listAddresses = (container: RunningContainer): string[] =>
  runIn(container, ['ip', '-4', '-o', 'address', 'show', 'scope', 'global']).match(/(?<=inet )[\d.]+/g) ?? []

/**
 * Cuts a member off from its peers until the result is disposed. Its task keeps running, and its host stays reachable, so
 * only a check can tell skep. Connections are reset, because a peer keeps everything for one that is merely silent.
 */
export function isolate(member: RunningContainer, peers: readonly RunningContainer[]): Disposable {
  const addresses = `{ ${peers.flatMap(listAddresses).join()} }`
  const chain = (hook: string, field: string): string => `chain ${hook} {
    type filter hook ${hook} priority 0
    tcp flags rst accept
    ip ${field} ${addresses} meta l4proto tcp reject with tcp reset
  }`
  runIn(
    member,
    ['nft', '-f', '-'],
    `table ip isolation {\n${chain('input', 'saddr')}\n${chain('output', 'daddr')}\n}\n`,
  )
  return {
    [Symbol.dispose]() {
      if (isRunning(member)) runIn(member, ['nft', 'delete table ip isolation'])
    },
  }
}

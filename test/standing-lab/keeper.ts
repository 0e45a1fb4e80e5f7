/**
 * The process that owns a standing lab, and carries out the commands of lab.sh. Without arguments, it only removes the
 * labs of processes that have ended.
 *
 *   keeper.ts DIRECTORY DISK_GB
 */
import { once } from 'node:events'
import { symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { messageOf } from '#base/errors.js'
import { Lab } from '../lab/lab.js'
import { bucketCredentials } from '../support/hosts/lab-internet.js'
import { RentedServers } from '../support/hosts/rented-servers.js'

const hostsMax = 6

async function keep(directory: string, diskBytes: number): Promise<void> {
  await using lab = await Lab.create({ hosts: hostsMax })
  await using rented = await RentedServers.create(lab, { diskBytes })
  writeFileSync(join(rented.home, 's3.env'), bucketCredentials)
  const links = { laptop: rented.laptop, home: rented.home, names: rented.internet.namesPath }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(directory, name))

  const commands: Record<string, (n: number) => Promise<unknown>> = {
    status: async () => undefined,
    fresh: (n) => rented.rent(n),
    destroy: (n) => rented.destroy(n),
    boot: (n) => rented.boot(n),
    reboot: (n) => rented.reboot(n),
    poweroff: (n) => rented.powerOff(n),
    cut: (n) => rented.server(n).cutPower(),
  }
  const carryOut = async (url: string): Promise<string> => {
    const [, name = '', host = ''] = url.split('/')
    const command = commands[name]
    if (!command) throw new Error(`there is no command ${name}`)
    if (name !== 'status' && !/^host\d$/.test(host)) throw new Error(`name a server, from host1 to host${hostsMax}`)
    await command(Number(host.at(-1)))
    return rented.all.map(({ name, host, isOn }) => `${name}  ${host.ipv4}  ${isOn ? 'on' : 'off'}\n`).join('')
  }
  const server = createServer(({ url = '' }, response) => {
    carryOut(url).then(
      (text) => response.end(text),
      (thrown: unknown) => response.writeHead(500).end(`${messageOf(thrown)}\n`),
    )
  })
  server.listen(join(directory, 'control'))
  await once(process, 'SIGTERM')
  server.close()
}

const [directory, diskGb] = process.argv.slice(2)
if (directory) await keep(directory, Number(diskGb) * 1e9)
else await Lab.sweep()
process.exit(0)

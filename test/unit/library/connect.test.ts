import { strict as assert } from 'node:assert'
import type { Readable } from 'node:stream'
import type { Skep } from '#library/api.js'
import { connect } from '#library/connect.js'
import { FakeDaemon } from '../../support/api/fake-backends.js'

/**
 * A program that uses all that release 0.1 has. Later releases have to compile it as it is: add to it, and change
 * nothing.
 */
export async function writtenForRelease01(skep: Skep, archive: Readable, signal: AbortSignal): Promise<unknown[]> {
  const { containers, images, networks, volumes, services, tasks, nodes, secrets, configs } = skep
  const filters = { label: ['tier=web'] }
  const auth = { username: 'me', password: 'secret', serveraddress: 'registry.example' }
  const lines = { follow: true, tail: 5, timestamps: true, since: '0', until: '1', signal }
  const { Id: id } = await containers.create({ Image: 'web', HostConfig: {} }, { name: 'a', platform: 'linux' })
  await containers.start(id)
  const process = await containers.exec(id, ['ls'], {
    env: ['A=1'],
    user: '1',
    workingDir: '/',
    privileged: true,
    tty: true,
  })
  process.input.end()
  for await (const { stream, data } of process.output) console.log(stream, data.length)
  await containers.stop(id, { seconds: 1, signal: 'TERM' })
  await containers.restart(id, { seconds: 1 })
  await containers.kill(id, 'HUP')
  const { StatusCode } = await containers.wait(id, { signal })
  await containers.remove(id, { force: true, volumes: true })
  const onProgress = ({ status, id: layer }: { status?: string; id?: string }): void => console.log(status, layer)
  await images.pull('web:1', { platform: 'linux/arm64', auth, onProgress })
  await images.push('web:1', { auth })
  await images.load(archive, { onProgress })
  await images.tag('web:1', 'web', '2')
  await images.remove('web:1', { force: true })
  const network = await networks.create({ Name: 'front', Driver: 'overlay' })
  await networks.connect('front', id, { Aliases: ['b'] })
  await networks.disconnect('front', id, true)
  await networks.remove('front')
  await volumes.create({ Name: 'data' })
  await volumes.remove('data', true)
  const spec = {
    Name: 'web',
    TaskTemplate: { ContainerSpec: { Image: 'web:1' } },
    Mode: { Replicated: { Replicas: 2 } },
  }
  const service = await services.create(spec, { auth })
  await services.update('web', 7, spec, { auth })
  await services.remove('web')
  await nodes.update('n', 7, { Role: 'worker', Availability: 'drain' })
  await nodes.remove('n', true)
  await secrets.remove(await secrets.create({ Name: 's', Data: '' }))
  await configs.remove(await configs.create({ Name: 'c', Data: '' }))
  const logs = [await containers.logs(id, lines), await services.logs('web', lines), await tasks.logs('t', lines)]
  const events = await skep.events({ since: '0', until: '1', filters, signal })
  const [info, version] = [await skep.info(), await skep.version()]
  return [
    ...[StatusCode, network.Id, service.ID, logs, events, info.Name, version.Version, await process.exitCode()],
    ...[await containers.list({ all: true, filters }), await containers.inspect(id)],
    ...[await images.list({ all: true, filters }), await images.inspect('web'), await images.save(['web'])],
    ...[await networks.list(filters), await networks.inspect('front'), await volumes.list(filters)],
    ...[await volumes.inspect('data'), await services.list({ status: true, filters }), await services.inspect('web')],
    ...[await tasks.list(filters), await tasks.inspect('t'), await nodes.list(filters), await nodes.inspect('self')],
    ...[
      await secrets.list(filters),
      await secrets.inspect('s'),
      await configs.list(filters),
      await configs.inspect('c'),
    ],
  ]
}

describe('connect', () => {
  it('gives the daemon of an address, with errors that have a kind', async () => {
    await using daemon = await FakeDaemon.start()
    const skep = connect({ host: `unix://${daemon.socketPath}` })
    assert.equal((await skep.info()).Name, 'host1')
    await assert.rejects(skep.containers.inspect('nobody'), { name: 'StatusError', kind: 'notFound' })
  })

  it('refuses what leads to no daemon', () => {
    assert.throws(() => connect({ host: 'ftp://there' }), /unable to parse docker host/)
    assert.throws(() => connect({ host: 'tcp://there', context: 'shop' }), /cannot specify both --host and --context/)
    assert.throws(() => connect({ tls: {} }), /tls needs a host/)
  })
})

import { Readable } from 'node:stream'
import { conflict, internal, kindOf } from '#base/errors.js'
import { tarOf } from '#base/tar/writer.js'
import type { Secret } from '#model/engine-api/secret.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import type { Host, Swarms } from './hosts.js'
import { finishProgress } from './images.js'
import { isUp } from './services.js'
import { waitWithProgress } from './wait.js'

/** The name of a service and an image that are in Docker for some seconds. */
export const readerName = 'skep-migration-reader'
const startTimeoutMs = 60_000

/**
 * The contents of Docker's secrets in base64, by their names. Docker gives them only to tasks, in a tmpfs. The task's image
 * is empty and borrows `sleep` and `cat` from the host, so it needs no registry. The output of an exec is in no log.
 */
export async function readSecrets(swarms: Swarms, secrets: readonly Secret[]): Promise<Map<string, string>> {
  const contents = new Map<string, string>()
  if (secrets.length === 0) return contents
  const active = swarms.hosts.filter(({ dockerNode }) => dockerNode.Spec?.Availability === 'active')
  // A manager has all secrets anyway.
  const host = active.find(({ dockerNode }) => dockerNode.ManagerStatus) ?? active[0]
  if (!host) throw conflict("no node of Docker's swarm is active, so no task can read its secrets: activate one")
  await removeReader(swarms)
  try {
    const archive = Readable.from([tarOf({ name: readerName, content: '' })])
    await finishProgress(await host.docker.images.import(archive, { repo: readerName }))
    const { ProgramFolders: folders } = await host.run({ Kind: 'examine', Side: 'docker', Volumes: [] })
    const { ID: id = '' } = await swarms.docker.services.create(readerSpec(host, folders, secrets, await imageId(host)))
    let container = ''
    await waitWithProgress(swarms, startTimeoutMs, async () => {
      const [task] = await swarms.docker.tasks.list({ service: [id] })
      container = task?.Status?.ContainerStatus?.ContainerID ?? ''
      return task && isUp(task)
        ? []
        : [`the task that reads Docker's secrets does not start: ${task?.Status?.Err ?? ''}`]
    })
    for (const secret of secrets) contents.set(secret.Spec?.Name ?? '', await readSecret(host, container, secret))
    return contents
  } finally {
    await removeReader(swarms)
  }
}

/** Docker asks no registry for an id. */
const imageId = async ({ docker }: Host): Promise<string> => (await docker.images.inspect(readerName)).Id ?? ''

function readerSpec(host: Host, folders: string[], secrets: readonly Secret[], image: string): ServiceSpec {
  return {
    Name: readerName,
    TaskTemplate: {
      ContainerSpec: {
        Image: image,
        // The task ends by itself if the command is killed.
        Command: ['sleep', '600'],
        StopSignal: 'SIGKILL',
        Mounts: folders.map((path) => ({ Type: 'bind', Source: path, Target: path, ReadOnly: true })),
        Secrets: secrets.map(({ ID: id = '', Spec }) => ({
          SecretID: id,
          SecretName: Spec?.Name ?? '',
          File: { Name: id, UID: '0', GID: '0', Mode: 0o400 },
        })),
      },
      Placement: { Constraints: [`node.id==${host.dockerNode.ID}`] },
      RestartPolicy: { Condition: 'none' },
      LogDriver: { Name: 'none' },
    },
  }
}

async function readSecret({ docker }: Host, container: string, { ID: id, Spec: spec }: Secret): Promise<string> {
  // The mark at the end shows that nothing was cut off.
  const Cmd = ['sh', '-c', 'cat "/run/secrets/$0" && printf %s "$0"', id ?? '']
  const exec = await docker.exec.start(await docker.exec.create(container, { Cmd, AttachStdout: true }), { tty: false })
  const chunks: Buffer[] = []
  for await (const { data } of exec.output) chunks.push(data)
  exec.close()
  const all = Buffer.concat(chunks)
  if (!id || all.subarray(-id.length).toString() !== id) throw internal(`cannot read Docker's secret ${spec?.Name}`)
  return all.subarray(0, -id.length).toString('base64')
}

/** Also removes what a killed command has left. */
export async function removeReader(swarms: Swarms): Promise<void> {
  const ignoreMissing = (thrown: unknown): void => {
    if (kindOf(thrown) !== 'notFound') throw thrown
  }
  await swarms.docker.services.remove(readerName).catch(ignoreMissing)
  // The image is in use until Docker has removed the container.
  await waitWithProgress(swarms, startTimeoutMs, async () => {
    for (const { docker } of swarms.hosts) await docker.images.remove(readerName).catch(ignoreMissing)
    return []
  })
}

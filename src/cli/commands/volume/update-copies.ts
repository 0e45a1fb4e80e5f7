import { invalid, kindOf } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import { copyEveryMsOf, copyLabelsOf, parseCopyLabels } from '#model/data/copy-labels.js'
import type { Volume } from '#model/engine-api/volume.js'
import { askMembers, listMembers } from '../../all-nodes.js'
import type { Context } from '../../context.js'

/** Changes the labels of a local volume, which a daemon does when it is asked to create one that exists. */
export async function updateCopies(context: Context, name: string, changed: Record<string, string>): Promise<void> {
  await checkNotSetByService(context, name)
  const { api, volume } = await locateVolume(context, name)
  if (volume.ClusterVolume) throw invalid(`${name} is a CSI volume: only local volumes can have a standby copy`)
  const labels = { ...copyLabelsOf(volume.Labels), ...changed }
  parseCopyLabels(name, labels)
  await api.volumes.create({ Name: name, Driver: volume.Driver ?? 'local', Labels: labels })
}

/** Only a manager knows the services. The volume's own labels could not end the copies that a service asks for. */
async function checkNotSetByService({ api }: Context, name: string): Promise<void> {
  for (const { Spec: spec } of await api.services.list().catch(() => []))
    for (const { Source: source, VolumeOptions: options } of spec?.TaskTemplate?.ContainerSpec?.Mounts ?? [])
      if (source === name && copyEveryMsOf(options?.Labels) !== undefined)
        throw invalid(
          `service ${spec?.Name} sets the copies of volume ${name}. Change its mount with "skep service update --mount-add", or its stack file`,
        )
}

/** This host's volume, or else on a manager the only one of that name in the swarm. */
async function locateVolume(context: Context, name: string): Promise<{ api: EngineApi; volume: Volume }> {
  const inspect = async (api: EngineApi): Promise<{ api: EngineApi; volume: Volume }> => ({
    api,
    volume: await api.volumes.inspect(name),
  })
  try {
    return await inspect(context.api)
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
    const members = await listMembers(context).catch(() => Promise.reject(thrown))
    const { answers } = await askMembers(context, members, ({ api }) => inspect(api))
    if (answers.length > 1)
      throw invalid(
        `${answers.map(({ node }) => node).join(', ')} each have a volume ${name}: choose one with "skep --node"`,
      )
    if (!answers[0]) throw thrown
    return answers[0].value
  }
}

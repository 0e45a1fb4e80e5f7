/** Tells what dockerd is set up to do for all its containers, and skepd is not. */
import { messageOf } from '#base/errors.js'
import type { Plugin } from '#model/engine-api/plugin.js'
import { onEach, type Member } from './hosts.js'

/** Notes for the user, each with the names of the hosts for which it holds. */
export async function describeSettings(hosts: readonly Member[]): Promise<string[]> {
  const hostsByNote = new Map<string, string[]>()
  for (const [at, notes] of (await onEach(hosts, describeHost)).entries())
    for (const note of notes) hostsByNote.set(note, [...(hostsByNote.get(note) ?? []), hosts[at]?.name ?? ''])
  return [...hostsByNote].map(([note, names]) => `${names.join(', ')}: ${note}`)
}

async function describeHost(host: Member): Promise<string[]> {
  try {
    const [answer, dockers, own] = await Promise.all([
      host.run({ Kind: 'compare-settings' }),
      host.docker.plugins.list(),
      host.skep.plugins.list(),
    ])
    const { Missing: missing, ConfigFile: file, Notes: notes } = answer
    const json = JSON.stringify(missing)
    const hidden = json.includes('xxxxx') ? ", with dockerd's secrets in place of xxxxx," : ''
    return [
      ...(json === '{}'
        ? []
        : [`skepd lacks settings of dockerd. Add them to ${file}${hidden} and restart skepd: ${json}`]),
      ...notes,
      ...describeLackingPlugins(dockers ?? [], own),
    ]
  } catch (thrown) {
    return [`the settings of dockerd and skepd were not compared: ${messageOf(thrown)}`]
  }
}

/** A note for each enabled plugin of Docker that skep does not have. */
export function describeLackingPlugins(dockers: readonly Plugin[], own: readonly Plugin[]): string[] {
  return dockers.filter(({ Name, Enabled }) => Enabled && !own.some((one) => one.Name === Name)).map(describePlugin)
}

/** The values of its variables may be passwords. */
function describePlugin({ Name: name, PluginReference: reference, Settings: settings }: Plugin): string {
  const variables = (settings.Env ?? []).filter((one) => !one.endsWith('=')).map((one) => one.split('=', 1)[0])
  const advice = variables.length === 0 ? '' : `, and set ${variables.join(', ')} as "docker plugin inspect" shows`
  return `skep lacks Docker's plugin ${name}. Run "skep plugin install --alias ${name} ${reference || name}" there${advice}`
}

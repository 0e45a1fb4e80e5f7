import { closest } from '#base/suggest.js'
import type { Context } from '../../context.js'

type Api = Context['api']

/** The managers refuse a silence for a node, service or stack that does not exist. They accept any name of these kinds. */
const listNames: Record<string, (api: Api) => Promise<string[]>> = {
  volume: async (api) =>
    (await api.volumes.copies.listProtection()).flatMap(({ Kind, Data }) => (Kind === 'volume' ? Data : [])),
  route: async (api) => (await api.http.list()).flatMap(({ Name, Path }) => [Name + Path, Name]),
  alert: async (api) => (await api.alerts.list()).Channels.map(({ Name }) => Name),
}

/** A warning if the target of a silence names nothing that the swarm knows. It may still be a volume outside services. */
export async function explainUnknownTarget(api: Api, target: string): Promise<string | undefined> {
  const [, kind = '', name = ''] = /^(volume|route|alert)\/(.*)$/.exec(target) ?? []
  const names = await listNames[kind]?.(api)
  if (!names || names.includes(name)) return undefined
  const { Problems } = await api.system.problems()
  if (Problems.some(({ Subject }) => Subject.Kind === kind && Subject.Name === name)) return undefined
  const meant = names.find((one) => one.endsWith(`_${name}`)) ?? closest(name, names)
  const missing = kind === 'alert' ? `there is no alert channel ${name}` : `no service has the ${kind} ${name}`
  return `${missing}, so this silence may have no effect.${meant === undefined ? '' : ` Did you mean ${kind}/${meant}?`}`
}

import { StartCondition, type ServiceSpec } from '#model/service.js'
import { mentions, type Mention } from '#model/services/defaults-record.js'

/** A host in a URL, or with a port: `http://api/`, `postgres://shop@db/shop`, `cache:6379`. */
const addressPattern = /\/\/(?:[^\s/@]{0,256}@)?([\w.-]+)(?![\w.:-]*@)|(?<![\w./@-])([\w.-]+):\d{1,5}(?![\w.])/g

/** Other variables, such as `ROLE=worker`, have a service's name by chance. */
const hostVariablePattern = /^[^=]*(?:HOST|SERVER|ADDR|URL|URI|ENDPOINT|UPSTREAM|BACKEND)[^=]*=(.*)/i

/** A longer text is a script or a key, and only its start is searched. */
const searchedLengthMax = 2_000

export function strongerMention(a: Mention, b: Mention): Mention {
  return mentions.indexOf(a) >= mentions.indexOf(b) ? a : b
}

/** Finds the strongest mention of each service by the other services of its stack. The keys are the services' names. */
export function findMentions(specs: readonly ServiceSpec[]): Map<string, Mention> {
  const byHost = new Map<string, string[]>()
  for (const { name, task } of specs)
    for (const host of new Set([name, ...task.networks.flatMap(({ aliases }) => aliases)]))
      byHost.set(host.toLowerCase(), [...(byHost.get(host.toLowerCase()) ?? []), name])
  const found = new Map<string, Mention>()
  for (const spec of specs) {
    const note = (name: string, mention: Mention): void => {
      if (name !== spec.name) found.set(name, strongerMention(found.get(name) ?? 'none', mention))
    }
    for (const { service, condition } of spec.before?.dependsOn ?? [])
      note(service, condition === StartCondition.completed ? 'awaited' : 'named')
    for (const [host, mention] of listHostsIn(spec))
      for (const name of byHost.get(host.toLowerCase()) ?? []) note(name, mention)
  }
  return found
}

/** The names that the service's variables and command have as hosts. */
export function* listHostsIn({ task: { container } }: ServiceSpec): Iterable<[host: string, mention: Mention]> {
  const { env = [], command = [], args = [] } = container ?? {}
  for (const text of [...env, ...command, ...args])
    for (const [, inUrl, withPort] of text.slice(0, searchedLengthMax).matchAll(addressPattern))
      yield [inUrl ?? withPort ?? '', 'addressed']
  for (const entry of env) {
    const value = hostVariablePattern.exec(entry.slice(0, searchedLengthMax))?.[1]
    for (const host of value?.split(/[\s,]+/) ?? []) yield [host, 'named']
  }
}

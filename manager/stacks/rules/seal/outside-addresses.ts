import type { ServiceSpec } from '#model/service.js'
import { variableNameOf } from './openings.js'

const textLengthMax = 64 * 1024
const urlHost = /:\/\/(?:[^\s/@]{0,500}@)?([\w.-]{1,253}|\[[\da-f:]{2,45}\])/gi
/** `DB_HOST=db.example.com`, and the same in connection strings and files of settings. */
const namedHost = /(?:host|hostname|server|addr|address|endpoint)["']? ?[=:] ?["']?([\w.-]{1,253})/gi

/**
 * Whether a text seems to name a host outside the stack, such as a managed database. The names of services have no dots.
 * It only serves warnings, because a program can find a host in other ways.
 */
export function namesOutsideHost(text: string, { task }: ServiceSpec): boolean {
  const extraHosts = task.container?.hosts.flatMap((line) => line.split(' ')) ?? []
  return [urlHost, namedHost]
    .flatMap((pattern) => [...text.slice(0, textLengthMax).matchAll(pattern)])
    .some(
      ([, host = '']) =>
        extraHosts.includes(host) || (/[.:]/.test(host) && !/^(127\.|0\.0\.0\.0|\[::1?\]|tasks\.)/.test(host)),
    )
}

/** The names of the service's variables that lead outside the stack, except those whose lines are `known`. */
export function listOutsideVariables(spec: ServiceSpec, known: readonly string[]): string[] {
  const lines = listVariables(spec).filter((line) => !known.includes(line) && namesOutsideHost(line, spec))
  return [...new Set(lines.map(variableNameOf))]
}

export function listVariables({ task, before }: ServiceSpec): string[] {
  return [task.container, ...(before?.preStart ?? [])].flatMap((part) => part?.env ?? [])
}

/** The sites that answer on a host's published ports. A migration compares them before and after its pause. */
import { complete, count, listOf, maybe, oneOf, text } from '../schema/json-check.js'

export interface SiteProbe {
  /** One of the host's own addresses. Any other stands for its loopback address. */
  Address: string
  Port: number
  Protocol: 'tcp' | 'http' | 'https'
  /** The host name to ask for, or empty. */
  Name: string
}

export interface Site extends SiteProbe {
  /** The id of the host in skep. */
  Host: string
  /** Before the pause: an HTTP status, or `acceptsConnections`. */
  Answer: number
  /** The ids of Docker's services and containers that provide it, and do not take part in the migration. */
  Sources?: string[]
}

export const noAnswer = 0
export const acceptsConnections = 1
/** The most sites that a node probes in one step. */
export const probesMax = 100

const probeFields = { Address: text, Port: count, Protocol: oneOf('tcp', 'http', 'https'), Name: text }
export const siteProbe = complete<SiteProbe>(probeFields)
export const site = complete<Site>({ ...probeFields, Host: text, Answer: count, Sources: maybe(listOf(text)) })

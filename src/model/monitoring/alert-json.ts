/** The body of `POST /skep/v1/alerts/channels`. */
export interface AlertChannelSpecJson {
  Name: string
  URL: string
  Heartbeat?: boolean
  /** The time between two heartbeats: from 10 seconds to a day, and a minute by default. */
  PeriodSeconds?: number
  /** Names of stacks, or patterns with `*`. The channel also gets a message for each of their deployments. */
  Deployments?: string[]
}

export interface AlertChannelJson {
  Name: string
  Kind: 'webhook' | 'alertmanager' | 'smtp' | 'heartbeat'
  /** The scheme and host of the URL. The rest is secret. */
  Origin: string
  State: 'untested' | 'ok' | 'failing'
  /** How many alerts and deployments wait for their delivery. */
  Pending: number
  /** Empty unless it is failing. */
  Error: string
  /** Only for a heartbeat that was added with it. */
  PeriodSeconds?: number
  /** The stacks whose deployments it gets, if there are any. */
  Deployments?: string[]
}

/** The body of `POST /skep/v1/alerts/silences`. */
export interface AlertSilenceSpecJson {
  /** `swarm`, the code of a problem, or a subject such as `node/host2`. */
  Target: string
  /** 0 ends the silence. */
  Seconds: number
}

export interface AlertSilenceJson {
  Target: string
  /** In RFC 3339. */
  Until: string
}

/** The answer of `GET /skep/v1/alerts`. */
export interface AlertsJson {
  Channels: AlertChannelJson[]
  Silences: AlertSilenceJson[]
}

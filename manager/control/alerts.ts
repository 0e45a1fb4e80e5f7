import { conflict, internal, invalid, messageOf, notFound, StatusError } from '#base/errors.js'
import type { AlertChannel, AlertChannelKind, AlertChannelSpec, AlertOverview } from '#model/monitoring/alert.js'
import { swarmSubject } from '#model/monitoring/problem.js'
import { checkChannelUrl, kindOfChannel, originOf } from '../monitoring/alerts/channel-url.js'
import { isPending } from '../monitoring/alerts/lifecycle.js'
import { notify, recordOutcome, type OutgoingAlert } from '../monitoring/alerts/notification.js'
import { isInForce, setSilence } from '../monitoring/alerts/silences.js'
import { listDueReports, releaseReport } from '../monitoring/alerts/report-queue.js'
import { validateFileAnnotations } from '../specs/annotations-validate.js'
import type { ReadTx } from '../store/store.js'
import { checkStackPatterns } from '../users/user-changes.js'
import type { ControlDeps } from './deps.js'

const channelsMax = 20
const periodMinMs = 10_000
const periodMaxMs = 24 * 3_600_000

/** The control API's methods for alert channels and silences. */
export class AlertControl {
  constructor(private readonly deps: ControlDeps) {}

  overview(): AlertOverview {
    const view = this.deps.store.view()
    const alerts = view.list('alert')
    return {
      channels: view.list('alertChannel').map((channel) => ({
        name: channel.name,
        kind: kindOfChannel(channel),
        origin: originOf(channel),
        pending: alerts.filter((alert) => isPending(alert, channel)).length + listDueReports(view, channel.id).length,
        ...(channel.error !== undefined && { error: channel.error }),
        ...(channel.periodMs !== undefined && { periodMs: channel.periodMs }),
        ...(channel.deployments && { deployments: channel.deployments }),
      })),
      silences: view.list('alertSilence').filter((silence) => isInForce(silence, this.deps.clock.nowMs())),
    }
  }

  async add(spec: AlertChannelSpec): Promise<void> {
    const { name } = spec
    validateFileAnnotations({ name, labels: {} })
    checkChannelUrl(spec)
    checkPeriod(spec)
    checkDeployments(spec)
    await this.deps.store.update((tx) => {
      if (tx.byName('alertChannel', name))
        throw conflict(`alert channel ${name} already exists: choose another name, or run "skep alert rm ${name}"`)
      if (tx.count('alertChannel') >= channelsMax)
        throw conflict(`a swarm may have ${channelsMax} alert channels: remove one first`)
      tx.create('alertChannel', { ...spec, id: this.deps.ids.objectId() })
    })
  }

  remove(name: string): Promise<void> {
    return this.deps.store.update((tx) => {
      const { id } = findChannel(tx, name)
      tx.remove('alertChannel', id)
      for (const report of tx.list('deploymentReport')) releaseReport(tx, report.id, id)
    })
  }

  async test(name: string): Promise<void> {
    const { store, clock, alertSender } = this.deps
    const channel = findChannel(store.view(), name)
    if (!alertSender) throw new StatusError('unsupported', 'this manager sends no alerts')
    try {
      await notify({ store, clock, alertSender }, channel, {
        alerts: channel.isHeartbeat ? [] : [this.createTestAlert(channel)],
      })
    } catch (thrown) {
      await recordOutcome(store, channel.id, thrown)
      throw internal(`cannot send to the alert channel ${channel.name}: ${messageOf(thrown)}`)
    }
    await recordOutcome(store, channel.id)
  }

  silence(target: string, durationMs: number): Promise<void> {
    return this.deps.store.update((tx) => setSilence(tx, target, durationMs, this.deps.clock.nowMs()))
  }

  /** Each has a new id, because Alertmanager would merge it with the previous test. */
  private createTestAlert({ name }: AlertChannel): OutgoingAlert {
    return {
      id: `test/${this.deps.ids.objectId()}`,
      status: 'firing',
      code: 'test',
      subject: swarmSubject,
      message: `This is only a test of the alert channel ${name}.`,
      remedy: '',
      affected: '',
      sinceMs: this.deps.clock.nowMs(),
      isFirst: true,
    }
  }
}

function checkPeriod({ isHeartbeat, periodMs }: AlertChannelSpec): void {
  if (periodMs === undefined) return
  if (!isHeartbeat) throw invalid('only a heartbeat has a period: add --heartbeat, or leave out --every')
  if (!(periodMs >= periodMinMs && periodMs <= periodMaxMs))
    throw invalid('invalid period of a heartbeat: it must be from 10s to 24h')
}

const deploymentRefusals: Record<AlertChannelKind, string | undefined> = {
  webhook: undefined,
  smtp: undefined,
  heartbeat: 'a heartbeat gets no messages: leave out --heartbeat or --deployments',
  // It would page for a good deployment, merge those that follow each other, and later call each of them resolved.
  alertmanager:
    'Alertmanager takes only problems, and a good deployment is none: add a webhook or a mail address with --deployments',
}

function checkDeployments(spec: AlertChannelSpec): void {
  if (!spec.deployments) return
  const refusal = deploymentRefusals[kindOfChannel(spec)]
  if (refusal !== undefined) throw invalid(refusal)
  checkStackPatterns(spec.deployments.stacks, 'a channel')
}

function findChannel(tx: ReadTx, name: string): AlertChannel {
  const channel = tx.byName('alertChannel', name)
  if (!channel) throw notFound(`alert channel ${name} not found: "skep alert ls" shows the channels`)
  return channel
}

import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import type { StoreEvent } from '#manager/store/store.js'

export const alertChannel = { name: 'ops', url: 'https://alerts.internal/ops', isHeartbeat: false }

/** A receiver that refuses every third message. No alert may leave the store before the receiver has heard its end. */
export class AlertReceiver implements AlertSender {
  private calls = 0
  private readonly ended = new Set<string>()

  constructor(
    private readonly log: (line: string) => void,
    private readonly violation: (what: string) => void,
  ) {}

  readonly send: AlertSender['send'] = async (_channel, { alerts }) => {
    if (++this.calls % 3 === 0) throw new Error('the receiver is busy')
    for (const { id, status, sinceMs } of alerts) {
      this.log(`alert ${id} is ${status}`)
      if (status === 'resolved') this.ended.add(`${id} ${sinceMs}`)
    }
  }

  observe({ table, action, object }: StoreEvent): void {
    if (table === 'alert' && action === 'remove' && !this.ended.has(`${object.id} ${object.sinceMs}`))
      this.violation(`the end of alert ${object.id} was never sent`)
  }
}

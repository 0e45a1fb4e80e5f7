import type { TlsFiles, UserListener } from '#api/server.js'
import type { Clock, Timer } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import type { Store } from '#manager/store/store.js'
import { apiHostsIn, apiPortIn } from '#manager/users/rules/api-addresses.js'
import { issueHttpCertificate } from '#pki/http-authority.js'

interface ApiPortDeps {
  store: Store
  listen(port: number, tls: TlsFiles): Promise<UserListener>
  clock: Clock
  log: Logger
}

/** How soon a taken port is tried again, and a new address of a manager gets into the certificate. */
const checkPeriodMs = 2_000
/** An admin who changes the port through the port itself gets the answer within this time. */
export const closeGraceMs = 5_000
const dayMs = 86_400_000

/** Keeps a manager's API port as the swarm's settings say, with a certificate that it renews each day. */
export class ApiPort implements Disposable {
  /** Why the port is not open although it should be. */
  failure: string | undefined
  private open: { port: number; listener: UserListener; certifiedFor: string } | undefined
  private readonly work = new Sequencer()
  private readonly watch: Disposable
  private timer: Timer | undefined
  private isStopped = false

  constructor(private readonly deps: ApiPortDeps) {
    this.watch = deps.store.watch(({ table }) => {
      if (table === 'cluster' || table === 'restore') this.checkAfter(0)
      return false
    })
    this.checkAfter(0)
  }

  [Symbol.dispose](): void {
    this.isStopped = true
    this.watch[Symbol.dispose]()
    this.timer?.cancel()
    this.close()
  }

  private checkAfter(delayMs: number): void {
    this.timer?.cancel()
    this.timer = this.deps.clock.setTimer(delayMs, () => void this.work.run(() => this.check()))
  }

  private async check(): Promise<void> {
    if (this.isStopped) return
    try {
      await this.reconcile()
      this.failure = undefined
    } catch (err) {
      if (this.failure !== messageOf(err)) this.deps.log.error('cannot open the API port for users', { err })
      this.failure = messageOf(err)
    }
    if (this.isStopped) this.close()
  }

  private async reconcile(): Promise<void> {
    const { store, clock } = this.deps
    const view = store.view()
    const [port, ca] = [apiPortIn(view), view.list('cluster')[0]?.apiCa]
    if (this.open?.port !== port) this.close(closeGraceMs)
    if (port === 0 || !ca) return
    this.checkAfter(checkPeriodMs)
    // The loopback is for clients that come through a tunnel.
    const names = [...new Set([...apiHostsIn(view), 'localhost', '127.0.0.1'])]
    const certifiedFor = JSON.stringify([ca.certPem, names, Math.floor(clock.nowMs() / dayMs)])
    if (this.open?.certifiedFor === certifiedFor) return
    const { chainPem, keyPem } = await issueHttpCertificate(ca, names, clock.nowMs())
    // An invitation has only the digest of the CA, so its client takes the CA from the chain.
    const tls = { cert: `${chainPem}${ca.certPem}`, key: keyPem }
    this.open?.listener.replaceCertificate(tls)
    this.open = { port, certifiedFor, listener: this.open?.listener ?? (await this.deps.listen(port, tls)) }
  }

  private close(graceMs?: number): void {
    this.open?.listener.close(graceMs)
    this.open = undefined
  }
}

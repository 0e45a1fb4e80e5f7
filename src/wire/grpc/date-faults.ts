import type { Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { describeTime } from '#model/monitoring/problem-text.js'

/** Why this node refuses a manager, in whole sentences. */
export interface DateFault {
  cause: string
  remedy: string
}

/** A manager that has stopped since gives no news, so its last handshake is forgotten after this time. */
const rememberMs = 2 * 60_000

/** By the codes of Node.js for OpenSSL's verdicts. */
const verdicts: Record<string, { state: string; remedy: string }> = {
  CERT_NOT_YET_VALID: {
    state: 'is not valid yet',
    remedy: "Set this host's clock. If it is right, set that manager's, which is ahead.",
  },
  CERT_HAS_EXPIRED: {
    state: 'has expired',
    remedy: `Set this host's clock. If it is right, see "skep doctor" on that manager.`,
  },
}

/** Remembers the handshakes that have failed because of a certificate's dates. gRPC passes on only the error's text. */
export class DateFaults {
  private readonly byAddress = new Map<string, { code: string; atMs: number }>()

  constructor(private readonly clock: Clock) {}

  /** `thrown` is undefined after a success. */
  noteHandshake(address: string, thrown: unknown): void {
    const code = errnoOf(thrown) ?? ''
    if (Object.hasOwn(verdicts, code)) this.byAddress.set(address, { code, atMs: this.clock.monotonicMs() })
    else this.byAddress.delete(address)
  }

  /** Undefined unless the last handshake with some manager has failed in this way. */
  find(): DateFault | undefined {
    const { clock } = this
    for (const [address, { code, atMs }] of this.byAddress) {
      const verdict = verdicts[code]
      if (!verdict || clock.monotonicMs() - atMs > rememberMs) continue
      const cause = `The certificate of the manager at ${address} ${verdict.state} by this host's clock, which shows ${describeTime(clock.nowMs())}.`
      return { cause, remedy: verdict.remedy }
    }
    return undefined
  }
}

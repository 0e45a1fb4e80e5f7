/**
 * Why a signature, or a certificate or timestamp in it, is not accepted.
 * `predicate` is a sentence without its subject, such as `has no certificate`.
 */
export class SignatureFault extends Error {
  constructor(readonly predicate: string) {
    super(`it ${predicate}`)
  }
}

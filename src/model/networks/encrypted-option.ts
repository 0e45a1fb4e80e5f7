import type { Network, NetworkSpec } from '../network.js'

type Options = Readonly<Record<string, string>>

/** The option that encrypts an overlay network, with or without a value, as in Docker. */
export const encryptedOption = 'encrypted'
/** Its value where the user has said nothing. */
export const byDefault = 'by-default'

/** Whether a stored network with these driver options is encrypted. One of an earlier release may lack the option. */
export function isEncrypted(options: Options): boolean {
  const asked = options[encryptedOption]
  return asked !== undefined && !/^(0|f|false)$/i.test(asked)
}

/** Whether it is an overlay network that says nothing of encryption. */
export function leavesEncryptionOpen({ driver, scope, configFrom }: NetworkSpec): boolean {
  const isOverlay = ['', 'overlay'].includes(driver.name) && scope !== 'local' && configFrom === ''
  return isOverlay && driver.options[encryptedOption] === undefined
}

export function withEncryption(spec: NetworkSpec, value: string): NetworkSpec {
  return { ...spec, driver: { ...spec.driver, options: { ...spec.driver.options, [encryptedOption]: value } } }
}

/** What a user's spec means: an overlay network is encrypted unless it opts out. */
export function withDefaultEncryption(spec: NetworkSpec): NetworkSpec {
  return leavesEncryptionOpen(spec) ? withEncryption(spec, byDefault) : spec
}

/**
 * In the driver's state of a network that changes over to encryption while it runs. Nodes then take packets both ways.
 * With `accept` they still send plain ones, and with `send` encrypted ones. The leader goes on when all have followed.
 */
export const changeoverOption = 'encryption-changeover'
export type Changeover = 'accept' | 'send'

/** The options that nodes go by. Those of the spec are ahead during a changeover. */
export function presentOptionsOf({ spec, driverState }: Pick<Network, 'spec' | 'driverState'>): Options {
  return { ...spec.driver.options, ...driverState?.options }
}

export function changeoverOf(options: Options): Changeover | undefined {
  const step = options[changeoverOption]
  return !isEncrypted(options) && (step === 'accept' || step === 'send') ? step : undefined
}

export const sendsEncrypted = (options: Options): boolean => isEncrypted(options) || changeoverOf(options) === 'send'
export const usesTunnels = (options: Options): boolean => isEncrypted(options) || changeoverOf(options) !== undefined

/** How a node says that it has taken this step. */
export const describeChangeover = (networkId: string, step: Changeover): string => `${networkId} ${step}`

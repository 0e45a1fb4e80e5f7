import { anySignal } from '#base/abort.js'
import { kindOf, messageOf, type ErrorKind, type StatusError } from '#base/errors.js'
import { StartRefusal } from '#model/containers/start-refusal.js'
import type { Digest } from '../image/descriptor.js'
import type { ImageGate } from '../image/image-gate.js'
import { parseReference, type Reference } from '#model/images/image-reference.js'
import type { RegistryClient } from '#registry/client.js'
import { anonymous } from '#registry/credentials.js'
import type { Registries } from '../image/registry/registries.js'
import { MissingProofError, type ImageTrust } from '../image/trust/image-trust.js'
import type { PluginRecord } from './plugin-record.js'

/** The daemon's start waits for its plugins, so a silent registry must not hold them up for long. */
const fetchTimeoutMs = 15_000

export interface PluginAdmissionDeps {
  gate: ImageGate
  trust: ImageTrust
  registries: Registries
}

/**
 * Verifies a plugin's signatures in its registry, and stores the proof. `digests` are the digests of its manifest and
 * of the index that names it. Throws like `ImageTrust.check`.
 */
export async function verifyPlugin(
  trust: ImageTrust,
  source: { client: RegistryClient; attemptsMax: number; signal: AbortSignal },
  name: Reference,
  digests: readonly [Digest, ...Digest[]],
): Promise<void> {
  await trust.remember(digests[0], name, await trust.check({ ...source, repository: name.path }, name, digests))
}

/**
 * Takes a plugin through the gate before each of its starts. A missing proof is fetched, because volumes and the API
 * itself may depend on a plugin that was installed before the policy or the key.
 */
export async function admitPlugin(deps: PluginAdmissionDeps, record: PluginRecord, signal: AbortSignal): Promise<void> {
  const { gate, trust, registries } = deps
  const { id, content, sourceTag } = record
  const name = { ...parseReference(record.reference), ...(sourceTag !== undefined && { tag: sourceTag }) }
  const admit = (): Promise<void> => gate.admitPlugin(name, { ...content, owner: id }, signal)
  const refusal = (why: string, cause: unknown, kind: ErrorKind = 'forbidden'): StatusError =>
    new StartRefusal(kind, `plugin ${record.name}`, why, cause)
  const withName = (cause: unknown): never => {
    throw refusal(messageOf(cause), cause, kindOf(cause))
  }
  try {
    return await admit()
  } catch (thrown) {
    if (!(thrown instanceof MissingProofError)) withName(thrown)
  }
  using until = anySignal(signal, AbortSignal.timeout(fetchTimeoutMs))
  try {
    await registries.receive(name, anonymous, until, (client, { attemptsMax }) =>
      verifyPlugin(trust, { client, attemptsMax, signal: until }, name, [content.manifest.digest]),
    )
  } catch (cause) {
    const remedy = `sign it in its registry, give it a scope in the policy, or run "skep plugin disable --force" and "skep plugin upgrade" for a signed version`
    throw refusal(`its signature cannot be verified (${messageOf(cause)}): ${remedy}`, cause)
  }
  await admit().catch(withName)
}

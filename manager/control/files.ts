import { must } from '#base/assert.js'
import { conflict, invalid } from '#base/errors.js'
import { HeavyTurns } from '#base/heavy-turns.js'
import type { Actor } from '#model/actor.js'
import type { NewContent } from '#model/control.js'
import { deepEqual } from '#model/equality.js'
import { isEarlierVersion } from '#model/file-version.js'
import type { ConfigId, SecretId } from '#model/ids.js'
import {
  configBytesMax,
  secretBytesMax,
  type Config,
  type ConfigSpec,
  type Secret,
  type SecretSpec,
} from '#model/secret.js'
import { madeFrom, resolve } from '../store/resolve.js'
import type { ReadTx } from '../store/store.js'
import { volumesWithSecret } from '../store/volume-secrets.js'
import { validateFileAnnotations } from '../specs/annotations-validate.js'
import { checkUnusedByBackups } from './backups.js'
import type { ControlDeps } from './deps.js'
import { changeVersion, isSameFile, usersOf, versionChangeBytesMax, versionsOf } from './file-versions.js'
import { checkNewRouteSecret, checkUnusedByRoutes } from './http-routes.js'
import { validateFileTemplate } from '../specs/template-validate.js'

/** Data from this size on is written in a turn of the event loop of its own. */
const heavyBytesMin = 64 * 1024
const heavyTurns = new HeavyTurns()
const turnFor = (data: Uint8Array): Promise<void> =>
  data.length < heavyBytesMin ? Promise.resolve() : heavyTurns.next()

/** The control API's methods for secrets. Results never contain the data. */
export class SecretControl {
  constructor(private readonly deps: ControlDeps) {}

  list(): Secret[] {
    return this.deps.store
      .view()
      .list('secret')
      .filter(({ internal, spec }) => !internal && !isEarlierVersion(spec.name))
      .map(withoutData)
  }

  get(ref: string): Secret {
    return withoutData(resolve(this.deps.store.view(), 'secret', ref))
  }

  async create(spec: SecretSpec): Promise<Secret> {
    await turnFor(spec.data)
    const id = this.deps.ids.objectId() as SecretId
    const secret = await this.deps.store.update((tx) => {
      validateSecret(spec)
      if (tx.byName('secret', spec.name)) throw conflict(`secret ${spec.name} already exists`)
      tx.create('secret', { id, spec, internal: false })
      return must(tx.get('secret', id), 'a created secret is there')
    })
    return withoutData(secret)
  }

  async update(ref: string, version: number, spec: SecretSpec, content?: NewContent, actor?: Actor): Promise<Secret> {
    await turnFor(spec.data)
    const newId = this.deps.ids.objectId() as SecretId
    const secret = await this.deps.store.update((tx) => {
      const current = resolve(tx, 'secret', ref)
      if (content && !isSameFile(current.spec, spec)) {
        validateSecret(spec)
        checkNewRouteSecret(tx, spec, content.exceptServices, this.deps.clock.nowMs())
        return changeVersion(tx, {
          table: 'secret',
          current,
          version,
          spec,
          newId,
          ...content,
          actor,
          nowMs: this.deps.clock.nowMs(),
        })
      }
      checkOnlyLabels(current.spec, spec)
      tx.update('secret', madeFrom({ ...current, spec: { ...current.spec, labels: spec.labels } }, version))
      return must(tx.get('secret', current.id), 'an updated secret is there')
    }, versionChangeBytesMax)
    return withoutData(secret)
  }

  async remove(ref: string): Promise<void> {
    await this.deps.store.update((tx) => {
      const { id, spec } = resolve(tx, 'secret', ref)
      checkUnused(tx, 'secret', id, spec.name)
      checkUnusedByBackups(tx, spec.name)
      checkUnusedByRoutes(tx, spec.name)
      tx.remove('secret', id)
    })
  }
}

/** The control API's methods for configs. */
export class ConfigControl {
  constructor(private readonly deps: ControlDeps) {}

  list(): Config[] {
    return this.deps.store
      .view()
      .list('config')
      .filter(({ spec }) => !isEarlierVersion(spec.name))
  }

  get(ref: string): Config {
    return resolve(this.deps.store.view(), 'config', ref)
  }

  async create(spec: ConfigSpec): Promise<Config> {
    await turnFor(spec.data)
    const id = this.deps.ids.objectId() as ConfigId
    return this.deps.store.update((tx) => {
      validateConfig(spec)
      if (tx.byName('config', spec.name)) throw conflict(`config ${spec.name} already exists`)
      tx.create('config', { id, spec })
      return must(tx.get('config', id), 'a created config is there')
    })
  }

  async update(ref: string, version: number, spec: ConfigSpec, content?: NewContent, actor?: Actor): Promise<Config> {
    await turnFor(spec.data)
    const newId = this.deps.ids.objectId() as ConfigId
    return this.deps.store.update((tx) => {
      const current = resolve(tx, 'config', ref)
      if (content && !isSameFile(current.spec, spec)) {
        validateConfig(spec)
        return changeVersion(tx, {
          table: 'config',
          current,
          version,
          spec,
          newId,
          ...content,
          actor,
          nowMs: this.deps.clock.nowMs(),
        })
      }
      checkOnlyLabels(current.spec, spec)
      tx.update('config', madeFrom({ ...current, spec: { ...current.spec, labels: spec.labels } }, version))
      return must(tx.get('config', current.id), 'an updated config is there')
    }, versionChangeBytesMax)
  }

  async remove(ref: string): Promise<void> {
    await this.deps.store.update((tx) => {
      const { id, spec } = resolve(tx, 'config', ref)
      checkUnused(tx, 'config', id, spec.name)
      tx.remove('config', id)
    })
  }
}

function validateSecret(spec: SecretSpec): void {
  validateFileAnnotations(spec)
  if (spec.driver) {
    if (spec.data.length > 0) throw invalid('data and driver cannot both be specified for a secret')
    if (spec.driver.name === '') throw invalid('secret driver must have a name')
  } else validateSize('secret', spec.data, secretBytesMax)
  validateFileTemplate('secret', spec)
}

function validateConfig(spec: ConfigSpec): void {
  validateFileAnnotations(spec)
  validateSize('config', spec.data, configBytesMax)
  validateFileTemplate('config', spec)
}

function withoutData(secret: Secret): Secret {
  return { ...secret, spec: { ...secret.spec, data: new Uint8Array(0) } }
}

function validateSize(kind: 'secret' | 'config', data: Uint8Array, bytesMax: number): void {
  if (data.length === 0 || data.length > bytesMax) {
    throw invalid(`${kind} data must be larger than 0 and less than ${bytesMax} bytes: it has ${data.length}`)
  }
}

/** Clients may leave the data out, because they cannot read a secret's. */
function checkOnlyLabels(current: SecretSpec | ConfigSpec, spec: SecretSpec | ConfigSpec): void {
  const sameData = spec.data.length === 0 || deepEqual(spec.data, current.data)
  const sameRest = deepEqual({ ...spec, labels: {}, data: null }, { ...current, labels: {}, data: null })
  if (!sameData || !sameRest) throw invalid('only updates to Labels are allowed')
}

function checkUnused(tx: ReadTx, kind: 'secret' | 'config', id: string, name: string): void {
  const versions = isEarlierVersion(name) ? [] : versionsOf(tx, kind, name)
  const ids = [id, ...versions.map((version) => version.id)]
  const users = usersOf(tx, kind, ids).map((service) => service.spec.name)
  if (users.length > 0) {
    throw invalid(
      `${kind} '${name}' is in use by the following service${users.length > 1 ? 's' : ''}: ${users.join(', ')}`,
    )
  }
  const [volume] = kind === 'secret' ? volumesWithSecret(tx, new Set(ids)) : []
  if (volume) throw invalid(`secret '${name}' is in use by the cluster volume ${volume.name}`)
}

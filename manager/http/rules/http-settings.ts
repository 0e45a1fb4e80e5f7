import { httpSettingsOf, type HttpSettings } from '#model/http/http-settings.js'
import type { ReadTx } from '../../store/store.js'

/** The swarm's settings for HTTP routes. */
export const httpSettingsIn = (tx: ReadTx): HttpSettings => httpSettingsOf(tx.list('cluster')[0]?.spec)

import { invalid, messageOf } from '#base/errors.js'
import { readTextFile } from '#sys/read-text.js'
import { csvFields } from '../../options/csv.js'

interface ExternalCa {
  Protocol: 'cfssl'
  URL: string
  Options: Record<string, string>
  /** The root that it signs for. Without one, it is asked for any. */
  CACert?: string
}

/** Reads a value of `--external-ca`: `protocol=cfssl,url=URL[,cacert=FILE]`. Other fields are options of the CA. */
export function parseExternalCa(text: string): ExternalCa {
  const fields = Object.fromEntries(csvFields(text).map(({ key, value = '' }) => [key, value]))
  const { protocol, url, cacert, ...options } = fields
  if (protocol?.toLowerCase() !== 'cfssl') throw invalid(`unrecognized external CA protocol ${protocol ?? ''}`)
  if (!url) throw invalid('the external-ca option needs an url= parameter')
  const ca: ExternalCa = { Protocol: 'cfssl', URL: url, Options: options }
  return cacert === undefined ? ca : { ...ca, CACert: readPemFile(cacert) }
}

/** Throws `invalid` for a file that cannot be read, or has no PEM. */
export function readPemFile(path: string): string {
  let text: string
  try {
    text = readTextFile(path)
  } catch (thrown) {
    throw invalid(`unable to read ${path}: ${messageOf(thrown)}`, thrown)
  }
  if (!text.includes('-----BEGIN ')) throw invalid(`${path} is not in PEM format`)
  return text
}

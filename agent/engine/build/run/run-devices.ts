import { parseBool } from '#base/values.js'
import { invalid } from '#base/errors.js'

/** A parsed `RUN --device`. */
export interface RunDevice {
  /** `vendor.com/class=name`, or a kind of device: `vendor.com/class` for the first, `vendor.com/class=*` for all. */
  name: string
  required: boolean
}

/** Parses `NAME`, `NAME,required` or `name=NAME,required=true`. Throws `invalid`. */
export function parseRunDevice(text: string): RunDevice {
  let name = ''
  let required = false
  for (const field of text.split(',')) {
    const [key = '', value] = /^(name|required)(?:=(.*))?$/i.exec(field.trim())?.slice(1) ?? []
    if (key.toLowerCase() === 'required') {
      const given = parseBool(value ?? 'true')
      if (given === undefined) throw invalid(`invalid value for required: ${value ?? ''}: true or false expected`)
      required = given
    } else if (name !== '') throw invalid(`invalid field '${field}' in RUN --device=${text}: NAME[,required] expected`)
    else name = value ?? field.trim()
  }
  if (name === '') throw invalid(`RUN --device=${text} needs the name of a device, such as vendor.com/class=name`)
  return { name, required }
}

/**
 * The full names of the devices among this host's devices, as in BuildKit. Names of optional devices that it lacks are
 * added to `missing`. Throws `invalid` if a required one is missing.
 */
export function devicesFor(wanted: readonly RunDevice[], present: readonly string[], missing: string[] = []): string[] {
  const found = wanted.flatMap(({ name, required }) => {
    const [kind = '', one = ''] = name.split('=', 2)
    const ofKind = present.filter((full) => full.startsWith(`${kind}=`))
    const fitting = one === '*' ? ofKind : one === '' ? ofKind.slice(0, 1) : ofKind.filter((full) => full === name)
    if (fitting.length > 0) return fitting
    if (required)
      throw invalid(
        `required device ${JSON.stringify(name)} is not registered: let the vendor's tools describe it in /etc/cdi`,
      )
    missing.push(name)
    return []
  })
  return [...new Set(found)]
}

/** The parts of `vendor.com/class=name`, which names a device of the Container Device Interface. */
export interface CdiDeviceName {
  /** `vendor.com/class`: what the file that describes the device calls its kind. */
  kind: string
  name: string
}

const kindPattern = /^[a-z]([\w.-]*[a-z\d])?\/[a-z]([\w.-]*[a-z\d])?$/i
const namePattern = /^[a-z\d]([\w.:-]*[a-z\d])?$/i

/** Undefined for a text that does not name such a device: a path of /dev, for example. */
export function parseCdiDeviceName(text: string): CdiDeviceName | undefined {
  const equals = text.indexOf('=')
  const [kind, name] = [text.slice(0, equals), text.slice(equals + 1)]
  return equals > 0 && isCdiKind(kind) && isCdiName(name) ? { kind, name } : undefined
}

export function isCdiKind(text: string): boolean {
  return kindPattern.test(text)
}

export function isCdiName(text: string): boolean {
  return namePattern.test(text)
}

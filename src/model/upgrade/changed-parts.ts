/* A converter returns a row of today as it is. These functions copy an object or a list only if a part of it has changed. */

/** A field that is undefined stays as it is. */
export function withFields<T extends object>(object: T, fields: { [K in keyof T]?: T[K] | undefined }): T {
  let result = object
  for (const name in fields)
    if (fields[name] !== undefined && fields[name] !== object[name]) result = { ...result, [name]: fields[name] }
  return result
}

export function upgradeEach<T>(items: T[], upgrade: (item: T) => T): T[] {
  const upgraded = items.map((item) => upgrade(item))
  return upgraded.some((item, at) => item !== items[at]) ? upgraded : items
}

import { parseObject } from '../manifest.js'
import type { RegistryClient } from '#registry/client.js'
import { ContentMismatchError } from '#registry/errors.js'
import { readBody, type Answer } from '#registry/transport.js'

const pageBytesMax = 4 * 1024 * 1024
const pagesMax = 1_000
const namesMax = 100_000
const tagPattern = /^\w[\w.-]{0,127}$/

/** All tags of a repository. Throws errors of `RegistryClient.ask`. */
export async function listTags(client: RegistryClient, repository: string, signal: AbortSignal): Promise<string[]> {
  const tags = new Set<string>()
  for await (const page of pages(client, client.url(`${repository}/tags/list`), 'tags', signal)) {
    for (const tag of page) if (tagPattern.test(tag)) tags.add(tag)
  }
  return [...tags].sort()
}

/** Reads a registry's list page by page. Each page's `Link` leads to the next one (RFC 8288). */
export async function* pages(
  client: RegistryClient,
  first: URL,
  field: 'tags' | 'repositories',
  signal: AbortSignal,
): AsyncGenerator<string[], void, undefined> {
  let url: URL | undefined = first
  let names = 0
  for (let n = 0; url; n++) {
    const answer: Answer = await client.ask(url, { signal })
    const list = parseObject(await readBody(answer, pageBytesMax), `the answer of ${first.host} to ${first.pathname}`)[
      field
    ]
    const page = Array.isArray(list) ? list.filter((one): one is string => typeof one === 'string') : []
    names += page.length
    if (n >= pagesMax || names > namesMax)
      throw new ContentMismatchError(`${first.host} lists without end at ${first.pathname}`)
    yield page
    url = nextPage(client, answer)
  }
}

/** The address in the `Link` header of a page of a list. Undefined for the last page. */
export function nextPage(client: RegistryClient, answer: Answer): URL | undefined {
  const header = answer.headers['link']
  const [, next] = /<([^>]+)>\s*;\s*rel="?next"?/.exec(Array.isArray(header) ? header.join(',') : (header ?? '')) ?? []
  return next === undefined ? undefined : client.follow(answer, next)
}

import { once } from 'node:events'
import { conflict, invalid, notFound } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { PortConnection } from '#client/streams.js'
import { stackLabel } from '#model/stacks/stack.js'
import { listCopySites, type CopyBackend, type CopySite } from '../copy-sites.js'
import { CopyProxy } from '../copy-proxy.js'
import { defineCall, defineStream } from '../operation.js'

export const copyOperations = {
  'copy.sites': defineCall('read', async ({ api }, stack: string) =>
    (await readSites(api, stack)).map(({ name }) => name),
  ),
  /** Yields the local address at which a site of a sealed copy answers, until the page cancels the stream. */
  'copy.serve': defineStream('write', async function* ({ api, signal }, request: { stack: string; site: string }) {
    const { stack } = request
    await checkIsCopy(api, stack)
    const site = (await readSites(api, stack)).find(({ name }) => name === request.site)
    if (!site) throw notFound(`The copy ${stack} has no site ${request.site}.`)
    await using proxy = await CopyProxy.start(site, (backend) => connectTask(api, backend))
    yield proxy.url
    if (!signal.aborted) await once(signal, 'abort')
  }),
  'copy.remove': defineCall('write', async ({ api, removeStack }, stack: string) => {
    await checkIsCopy(api, stack)
    await removeStack(stack)
  }),
}

async function readSites(api: EngineApi, stack: string): Promise<CopySite[]> {
  return listCopySites(await api.services.list({ filters: { label: [`${stackLabel}=${stack}`] } }))
}

/** A stack that is not sealed may have taken the name since the page has shown the copy. */
async function checkIsCopy(api: EngineApi, stack: string): Promise<void> {
  if (!(await api.stacks.inspect(stack)).Copy) throw invalid(`Stack ${stack} is not a sealed copy.`)
}

/** Picks a task for each connection, so that the site outlasts restarts. */
async function connectTask(api: EngineApi, { serviceId, port }: CopyBackend): Promise<PortConnection> {
  const tasks = await api.tasks.list({ service: [serviceId], 'desired-state': ['running'] })
  const id = tasks.find(({ Status }) => Status?.State === 'running')?.ID
  if (id === undefined) throw conflict('its service has no running task')
  return api.containers.connectPort(id, port)
}

import { basename, dirname, join } from 'node:path'
import { asSentence } from '#base/sentence.js'
import { wantsInit } from '#engine/containers/life/container-spec.js'
import { groupByRuntime, refreshPrograms } from '#engine/containers/life/installed-programs.js'
import { pluginFolders } from '#engine/plugin-protocol/plugin-discovery.js'
import { isDockersProgram } from '#model/hosts/docker-removal.js'
import { hostPrograms } from '#model/hosts/host-programs.js'
import { describeContainers } from '../../doctor/runtime-findings.js'
import { describeLack } from '../../host-lack.js'
import { dockersCertificates } from '../../registry-certificates.js'
import { findMissingFiles } from '../../missing-files.js'
import type { RemovalDeps } from './removal-facts.js'
import { listIfPresent } from './stored-in-docker.js'

/** Finds the programs, certificates and plugins of Docker that skepd uses by default. */
export async function findBorrowed(deps: RemovalDeps): Promise<string[]> {
  const ofRuntime = await checkRuntime(deps)
  const others = await Promise.all([checkInit(deps), checkCertificates(deps), checkPlugins(deps)])
  return [...ofRuntime, ...others.flat()]
}

/** runc counts as Docker's: its package brings it or depends on it, and takes it away again. */
async function checkRuntime({ config, parts: { engine, programs } }: RemovalDeps): Promise<string[]> {
  const { context } = engine
  await refreshPrograms(context)
  const Breaks = programs.missing.map((lack) => asSentence(`skepd already lacks something. ${describeLack(lack)}`))
  if (basename(context.runtimes.byDefault.program) === 'runc') {
    const remedy = config['default-runtime']
      ? 'Install crun, remove "default-runtime" from the settings of skepd, and restart it.'
      : 'Install crun, and skepd changes to it.'
    Breaks.push(`skep starts containers with runc, which is removed with Docker. ${remedy}`)
  }
  const onRunc = groupByRuntime(engine.all()).get('runc')
  // skep's own copy of runc serves such containers until their next restart.
  if (!onRunc || context.runtimes.hasSpare('runc')) return Breaks
  const effect = 'Their health checks and "exec" need it. Recreate them once crun is installed.'
  return [...Breaks, `runc has started ${describeContainers(onRunc)}. ${effect}`]
}

/** An `init-path` is checked with the other settings. */
async function checkInit({ config, parts: { engine }, environment }: RemovalDeps): Promise<string[]> {
  const users = engine.all().filter(({ record }) => wantsInit(engine.context, record.hostConfig))
  if (users.length === 0 || config['init-path']) return []
  const files = hostPrograms.init.files.map((paths) => paths.filter((path) => !isDockersProgram(path)))
  if ((await findMissingFiles({ ...hostPrograms.init, files }, environment)).length === 0) return []
  return [`Without docker-init, this host has no init program for ${describeContainers(users)}. Install catatonit.`]
}

async function checkCertificates({ config }: RemovalDeps): Promise<string[]> {
  const own = join(dirname(config['config-file']), 'certs.d')
  const [dockers = [], copied = []] = await Promise.all([listIfPresent(dockersCertificates), listIfPresent(own)])
  return dockers
    .filter((registry) => !copied.includes(registry))
    .map((registry) => `skepd reads the certificates of ${registry} from ${dockersCertificates}. Copy them to ${own}.`)
}

/** Plugins that run by themselves register in Docker's directories, where skepd finds them too. */
async function checkPlugins({ config, parts: { engine, networks, volumes } }: RemovalDeps): Promise<string[]> {
  const logDrivers = [config['log-driver'], ...engine.all().map(({ record }) => record.hostConfig.LogConfig?.Type)]
  const isUsed = (name: string): boolean =>
    volumes.usesDriver(name) ||
    networks.networks.needsPlugin(name, { containers: false }) ||
    [...logDrivers, ...config['authorization-plugin']].includes(name)
  const found: string[] = []
  const seen = new Set<string>()
  // skep's own directories come first in each list, and take precedence.
  for (const folder of [...pluginFolders.sockets, ...pluginFolders.specs]) {
    for (const entry of (await listIfPresent(folder)) ?? []) {
      const name = entry.replace(/\.(sock|spec|json)$/, '')
      if (folder.includes('/docker/') && !seen.has(name) && isUsed(name))
        found.push(`skep finds the plugin ${name} in ${folder}. Register it in ${folder.replace('docker', 'skep')}.`)
      seen.add(name)
    }
  }
  return found
}

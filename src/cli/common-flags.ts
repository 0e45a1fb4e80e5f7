const build = 'tag file build-arg target no-cache pull platform push'
const container = 'name publish volume env env-file network restart rm interactive tty'
const exec = 'interactive tty user workdir env'
const grants = 'route port volume secret image build path'
const logs = 'follow tail since grep timestamps'
const stats = 'since no-stream sort'

/** The flags that most users of a command need, by its full name, in the order of the help page. */
export const commonFlags: Readonly<Record<string, string>> = {
  'builder build': build,
  'builder prune': 'all force',
  'compose build': 'no-cache pull build-arg push',
  'compose config': 'services format quiet',
  'compose create': 'build force-recreate remove-orphans',
  'compose exec': 'user workdir env no-tty',
  'compose logs': 'follow tail since timestamps',
  'compose ps': 'all format quiet',
  'compose run': 'rm env volume entrypoint no-deps',
  'compose up': 'detach build wait force-recreate remove-orphans',
  'container create': container,
  'container exec': exec,
  'container ls': 'all all-nodes filter format quiet',
  'container run': `detach ${container}`,
  'container update': 'restart memory cpus',
  deploy: 'file env-file plan yes',
  'image build': build,
  'image ls': 'all-nodes filter format quiet',
  'image scan': 'fail-on fixed format',
  'network connect': 'alias ip',
  'network create': 'driver attachable subnet internal',
  'node stats': stats,
  'service create': 'name replicas http publish env mount secret network constraint',
  'service exec': exec,
  'service logs': logs,
  'service stats': stats,
  'service update': 'image replicas env-add env-rm http force rollback plan',
  'stack deploy': 'compose-file detach build prune plan with-registry-auth',
  'stack follow': 'branch compose-file env env-file password-stdin',
  'stack grant': grants,
  'stack logs': logs,
  'stack restore': 'at as plan yes',
  'stack revoke': `${grants} all`,
  'stack rollback': 'to plan detach',
  'swarm ca': 'rotate readmit',
  'swarm init': 'advertise-addr acme-email autolock from',
  'swarm update': 'acme-email http-trusted-proxy autolock cleanup',
  'volume create': 'label copies driver opt',
  'volume restore': 'at id as node from',
}

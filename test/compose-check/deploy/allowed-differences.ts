/** All that may differ between `docker compose up` and `skep deploy`. `npm run docs` makes a page of the manual from it. */
import { keptFile, type Difference } from './compare.js'
import { isMapping, joinsAnother } from './draft.js'

export interface AllowedDifference {
  /** The cells of the manual's table, in Markdown. */
  compose: string
  skep: string
  reason: string
  /** Missing if no seed shows it. */
  explains?(difference: Difference): boolean
}

/** Whether each replica has started at most once more than under Docker. */
const startsOnceMore = ({ service, fact, docker, skep }: Difference): boolean =>
  fact === 'starts' && Number(skep) > Number(docker) && Number(skep) - Number(docker) <= (service?.isSingle ? 1 : 2)

export const allowedDifferences: readonly AllowedDifference[] = [
  {
    compose: 'Without `restart`, a container stays down after a crash or a reboot.',
    skep: 'It starts again, unless it has exited with 0.',
    reason: 'Nobody watches a server. Write `restart: "no"` for a program that must not be retried.',
    explains(difference) {
      const { restart, deploy } = difference.service?.keys ?? {}
      const hasPolicy = restart !== undefined || (isMapping(deploy) && deploy['restart_policy'] !== undefined)
      const staysDown = ['crash', 'reboot'].includes(difference.step) && difference.docker === '0' && !hasPolicy
      return staysDown && startsOnceMore(difference) && difference.service?.isOneShot === false
    },
  },
  {
    compose: 'Each `up` runs a container again that has exited with 0.',
    skep: 'It runs again only if it has changed.',
    reason: 'Deploying an unchanged file changes nothing.',
    explains: ({ step, service, isChanged, fact, skep }) =>
      step.includes('deployment') && service?.isOneShot === true && !isChanged && fact === 'starts' && skep === '0',
  },
  {
    compose: '`up --detach` returns once the containers have started.',
    skep: 'It waits until they are ready, and only then do they get traffic. A server that exits, even with 0, fails the deployment.',
    reason: 'A failed deployment [goes back](../guides/updates.md#when-the-stack-goes-back).',
  },
  {
    compose: 'An unhealthy container keeps running.',
    skep: 'One that has been healthy is replaced.',
    reason: 'A hung program recovers without you. A slow start is not stopped.',
  },
  {
    compose: 'A container that joins a namespace with `service:` stays in it when its owner restarts.',
    skep: 'It ends too. If its `restart` allows that, it starts again when its owner runs.',
    reason: 'The old namespace has no network any more.',
    explains(difference) {
      const { step, service, fact } = difference
      if (step === 'first deployment' || !service || !joinsAnother(service)) return false
      return startsOnceMore(difference) || (step === 'crash' && fact === 'runs' && service.keys['restart'] === 'no')
    },
  },
  {
    compose: "A service's name leads to its containers' addresses, which the host can reach too.",
    skep: 'For other services it leads to a virtual IP. The host, and so `network_mode: host`, reaches only published ports, unless the network has [a fixed subnet](compose.md#a-bridge-with-a-fixed-subnet).',
    reason: 'Networks span all hosts, and the address stays through updates.',
    // Only fixed addresses are asked for, and a host meets them unless their task runs on the second host.
    explains: ({ step, service, fact }) =>
      ['third deployment', 'daily commands'].includes(step) &&
      service?.keys['network_mode'] === 'host' &&
      /^reaches [\d.]+$/.test(fact),
  },
  {
    compose: 'A `VOLUME` or an anonymous volume keeps the files of the first image, and is left behind by `down`.',
    skep: "The image's files follow a new image, until the program changes one. The volume comes back after `stack rm`.",
    reason: 'Code such as `/app/node_modules` must not go stale, and data must not get lost.',
  },
  {
    compose: '`volumes_from` also passes on the secrets and configs that are files, and ignores `:ro`.',
    skep: 'A service gets only those that it names, and `:ro` applies.',
    reason: 'They are no volumes, and the file says that the service must not write.',
    explains({ service, fact, docker, skep }) {
      if (service?.borrowed.some((path) => fact === `mount ${path}`)) return skep === docker.replace('rw', 'ro')
      return service?.keys['volumes_from'] !== undefined && /^mount \S*\/db-(secrets|configs)$/.test(fact)
    },
  },
  {
    compose: 'In Compose 5.5, a `pre_start` has the user and the directory of its image.',
    skep: 'It has the `user` and `working_dir` of its service.',
    reason: "Compose's newer code does the same. Give it `user: root` to change the owner of files.",
    explains: ({ service, fact }) =>
      fact.startsWith('runs pre_start as 0 in / ') &&
      (service?.keys['user'] ?? service?.keys['working_dir']) !== undefined,
  },
  {
    compose: 'A path in the project, such as `./conf`, is a bind mount.',
    skep: 'Its files arrive with a deployment, which restarts their services. What a program writes to a directory stays in a volume. A single file is read-only, unless it is data.',
    reason: 'The servers do not have your directory: see [paths in the project](../operate/project-paths.md).',
  },
  {
    compose: 'A mounted file has the mode and the line endings of your clone.',
    skep: 'It has them [as git does](../operate/shipped-files.md#what-is-shipped).',
    reason: 'Each clone deploys the same.',
  },
  {
    compose: 'Any missing path of the host becomes an empty directory.',
    skep: "The plan stops if the stack has had data there, if your machine has files there, or if the name is a file's, a socket's or the kernel's.",
    reason: 'A disk that is not mounted must not look like a first start.',
  },
  {
    compose: '`~` is your home directory.',
    skep: 'From another machine, it is the home of the SSH user on the server, or `/root`.',
    reason: 'The path is on the server.',
  },
  {
    compose:
      "`/var/run/docker.sock` is Docker's socket, and shows every container of the project. `use_api_socket` adds your registry logins.",
    skep: "It is skep's socket, and shows the containers of one node. `use_api_socket` mounts it without logins.",
    reason: 'skep runs the containers, and your passwords stay with you.',
  },
  {
    compose: '`{{.Task.Slot}}` is text, and `deploy.placement` and `deploy.update_config` do nothing.',
    skep: "[Swarm's fields](compose.md#templates) are filled in, and its keys apply.",
    reason: 'Only a file for a swarm has them.',
  },
  {
    compose: 'Without `shm_size`, `/dev/shm` has 64 MiB.',
    skep: "It has half of the container's memory limit, or else of the host's memory, if that is more.",
    reason: "PostgreSQL's parallel queries and `VACUUM` fail with 64 MiB. Only used pages count as memory.",
    explains({ fact, docker, skep = '' }) {
      const kibibytes = Number(/size=(\d+)k/.exec(skep)?.[1])
      return fact === 'mount /dev/shm' && kibibytes > 65536 && skep.replace(/size=\d+k/, 'size=65536k') === docker
    },
  },
  {
    compose: 'All containers run on one host.',
    skep: 'Replicas without shared local data spread. One without data leaves a host that is down, and starts from its image.',
    reason: 'The service survives the host. A constraint keeps it on one.',
  },
  {
    compose: "A second project may start a database on the first one's files.",
    skep: 'The deployment is refused.',
    reason: 'Two servers destroy the data.',
  },
  {
    compose: 'Secrets and configs have any size, and services any name.',
    skep: 'A secret may have 500 KB, a config 1 MB, and a service needs a valid DNS name.',
    reason: 'The managers store them. Mount a larger file as a path of the project.',
  },
  {
    compose:
      "`external_links`, a network's `priority` and `link_local_ips`, `storage_opt`, `cpu_rt_*`, `models`, `provider` and the SELinux options `z` and `Z` apply.",
    skep: 'They are ignored.',
    reason: 'They need something of one host, or of your machine. The plan names each, with what to use instead.',
  },
]

/** No entry excuses a lost file. */
export function findExcuse(difference: Difference): AllowedDifference | undefined {
  if (difference.fact.startsWith(keptFile)) return undefined
  return allowedDifferences.find((one) => one.explains?.(difference))
}

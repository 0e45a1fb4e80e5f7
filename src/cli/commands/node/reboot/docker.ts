/** Describes how a reboot affects a Docker engine beside skep, and checks that Docker has recovered. */
import { listSome } from '#base/list-some.js'
import {
  isRunning,
  nameOfContainer,
  startsAtBoot,
  type DockerContainer,
  type DockerContents,
} from '#model/hosts/docker-contents.js'
import { serviceNameLabel } from '#model/hosts/migration.js'

const namedMax = 10

/** Sentences about what stops with the host. */
export function describeDocker({ State: state, Containers: containers, Swarm: swarm }: DockerContents): string[] {
  if (state === 'silent') return ['Docker does not answer. Whatever it runs stops with the host']
  const running = containers.filter(isRunning)
  const [tasks, plain] = [running.filter(isTask), running.filter((one) => !isTask(one))]
  const hasData = ({ Mounts = [] }: DockerContainer): boolean => Mounts.some(({ Type, RW }) => Type === 'volume' && RW)
  const sentence = (text: string, some: DockerContainer[]): string[] => {
    const names = new Set(some.map((one) => one.Labels?.[serviceNameLabel] ?? nameOfContainer(one)))
    return some.length === 0 ? [] : [`${text}: ${listSome([...names].sort(), namedMax)}`]
  }
  const losesQuorum = swarm?.IsManager && swarm.ReachableManagers - 1 <= swarm.Managers / 2
  return [
    ...sentence('Docker still runs these, which stop with the host', running),
    ...sentence(
      'Docker does not start these again',
      plain.filter((one) => !startsAtBoot(one)),
    ),
    ...sentence("Docker's swarm may start these on another host, with empty volumes", tasks.filter(hasData)),
    ...(losesQuorum ? ["Docker's swarm has no quorum until this host is back"] : []),
  ]
}

/**
 * Lists the parts of Docker that have not recovered from the reboot. The next host waits, so that Docker keeps its
 * quorum.
 */
export function listDockerObstacles(before: DockerContents, now: DockerContents): string[] {
  const expected = before.Containers.filter((one) => one.State === 'running' && !isTask(one) && startsAtBoot(one))
  if (now.State !== 'running') return expected.length > 0 || before.Swarm ? ['Docker has not started again'] : []
  const missing = now.Containers.filter(({ Id, State }) => State !== 'running' && expected.some((one) => one.Id === Id))
  const lacksManagers = (now.Swarm?.ReachableManagers ?? 0) < (before.Swarm?.ReachableManagers ?? 0)
  return [
    ...missing.map((one) => `Docker's container ${nameOfContainer(one)} does not run`),
    ...(lacksManagers ? ["the managers of Docker's swarm are not all back"] : []),
  ]
}

const isTask = ({ Labels }: DockerContainer): boolean => Labels?.[serviceNameLabel] !== undefined

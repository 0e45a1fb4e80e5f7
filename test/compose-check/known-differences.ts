import { subtract, type Outcomes } from './compare.js'

/** A difference from docker compose that is meant, or that is left to chance in docker compose. */
export interface KnownDifference {
  name: string
  /** Whether it explains these lines of `findDifferences`. */
  explains(outcomes: Outcomes, lines: readonly string[]): boolean
}

/** Whether skep removed or emptied a volume that docker compose kept. No known difference excuses that. */
export function losesData({ before, docker, skep }: Outcomes): boolean {
  // A volume's name and its mark. The other files may grow.
  const marks = (state: readonly string[]): string[] =>
    state.flatMap((line) => /^volume .*"mark":"[^"]*"/.exec(line)?.[0] ?? [])
  const kept = marks(before).filter((mark) => marks(docker.state).includes(mark))
  return subtract(kept, marks(skep.state)).length > 0
}

/** Whether the only difference is that skep still has some named volumes, each of them with a reason. */
function keepsOnlyVolumes(lines: readonly string[], hasReason: (volume: string) => boolean): boolean {
  return lines.every((line) => {
    const [, volume] = /^only skep: volume (\S+) \{/.exec(line) ?? []
    return volume !== undefined && hasReason(volume)
  })
}

export const knownDifferences: readonly KnownDifference[] = [
  {
    // At the first error docker compose cancels the calls that are under way, so chance decides which take effect.
    // skep finishes the services that do not depend on the failed one.
    name: 'how far a failing command gets',
    explains: ({ docker, skep }) => docker.code === 1 && skep.code === 1,
  },
  {
    // When `run` replaces a changed dependency, docker compose gives it empty anonymous volumes. skep hands them on,
    // as `up` does in both programs: a database should not come back empty because somebody ran a command beside it.
    name: 'run keeps the anonymous volumes of a dependency',
    explains: ({ step, docker }, lines) =>
      step.verb === 'run' &&
      docker.output.includes('Recreated') &&
      lines.every((line) => / mounts .* at \/(data|cache)|: volume /.test(line)),
  },
  {
    // docker compose also removes the unused volumes of the dependencies, and without the file those of all services.
    // A database's volume must not go with `down -v web`.
    name: 'down -v SERVICE keeps the volumes of other services',
    explains: ({ step: { verb, words, file }, before, skep }, lines) => {
      const named = words.filter((word) => Object.hasOwn(file.services, word))
      const isOfOthers = (volume: string): boolean =>
        words[0] === '-p'
          ? !before.some((line) => line.includes(` mounts ${volume} at `) && !skep.state.includes(line))
          : Object.entries(file.services).some(
              ([name, { volumes = [] }]) =>
                !named.includes(name) &&
                volumes
                  .map((text) => text.split(':')[0] ?? '')
                  .some((key) => volume === (file.volumes[key]?.name ?? `p_${key}`)),
            )
      return verb === 'down' && named.length > 0 && keepsOnlyVolumes(lines, isOfOthers)
    },
  },
  {
    // docker compose removes whichever volume has the name. One that somebody made by hand, or that another project
    // made, holds data that this project cannot make again.
    name: 'down -v keeps a volume that the project did not create',
    explains: ({ skep }, lines) =>
      keepsOnlyVolumes(lines, (volume) => skep.output.includes(`Volume ${volume} is kept: project`)),
  },
  {
    // docker compose connects containers to a replaced network without their aliases, so that the names of their
    // services no longer resolve.
    name: 'containers keep their aliases in a replaced network',
    explains: ({ docker }, lines) =>
      /Network \S+ Created/.test(docker.output) && lines.every((line) => /^only skep: .* has the alias /.test(line)),
  },
  {
    // docker compose takes the volumes of whichever replica it has created first. skep takes those of the first by name.
    name: 'volumes_from names a service with several containers',
    explains: ({ step, skep }, lines) =>
      Object.values(step.file.services).some(({ volumes_from: [other] = [] }) =>
        skep.state.some((line) => new RegExp(`^container p-${other}-[2-9] `).test(line)),
      ) && lines.every((line) => /: (container .* mounts|volume) anonymous/.test(line)),
  },
  {
    // skep also copies secrets into a container when it creates it, so that a start without the file finds them.
    name: 'a container has the secret that it was created with',
    explains: (_, lines) => {
      const of = (who: string): string[] => lines.flatMap((line) => line.split(`only ${who}: `)[1] ?? [])
      const withoutSecrets = of('skep').map((line) => line.replace(/,"secret":"\w+"/, ''))
      return withoutSecrets.join() === of('docker').join()
    },
  },
  {
    // docker compose fails to replace a network if a container of one of its services is not in it yet, and to rename
    // one that other containers use, even orphans that it is about to remove. skep connects those that were in it, and
    // leaves the old network to the others.
    name: 'a changed network does not stop the command',
    explains: ({ docker, skep }) =>
      docker.code === 1 &&
      (docker.output.includes('is not connected to network') ||
        (docker.output.includes('has active endpoints') &&
          (skep.code === 0 || skep.output.includes('Resource is still in use')))),
  },
]

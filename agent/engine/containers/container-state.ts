import { conflict } from '#base/errors.js'

/** The states of a container, with Docker's names. */
export const ContainerStatus = {
  created: 'created',
  running: 'running',
  paused: 'paused',
  /** Between an exit and the restart by the restart policy. */
  restarting: 'restarting',
  removing: 'removing',
  exited: 'exited',
  /** A removal failed half-way. The next one continues it. */
  dead: 'dead',
} as const
export type ContainerStatus = (typeof ContainerStatus)[keyof typeof ContainerStatus]

const moves: Record<ContainerStatus, readonly ContainerStatus[]> = {
  created: ['running', 'removing', 'exited', 'restarting'],
  running: ['paused', 'exited', 'restarting'],
  paused: ['running', 'exited', 'restarting'],
  restarting: ['running', 'exited', 'removing', 'restarting'],
  removing: ['dead'],
  exited: ['running', 'removing', 'restarting', 'exited'],
  dead: ['removing'],
}

/** Throws `conflict` with both names unless a container may change from one state to the other. */
export function assertTransition(id: string, from: ContainerStatus, to: ContainerStatus): void {
  if (!moves[from].includes(to)) throw conflict(`container ${id} cannot go from ${from} to ${to}`)
}

/** Whether its processes exist in this state. */
export function hasProcesses(status: ContainerStatus): boolean {
  return status === 'running' || status === 'paused'
}

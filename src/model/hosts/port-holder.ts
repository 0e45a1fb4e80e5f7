import type { Protocol } from '../service.js'

/** A port of the host that the swarm wants for its routes, its routing mesh or its name server. */
export interface PortClaim {
  protocol: Protocol
  /** `0.0.0.0` and `::` stand for all addresses of their family. */
  address: string
  port: number
}

/** Who has a port of the host, or has had it and may come back. */
export interface PortHolder {
  /** A `unit` is a program that systemd starts at boot. */
  kind: 'container' | 'docker-container' | 'service' | 'docker-service' | 'unit' | 'program'
  name: string
  /** `away` is stopped or restarting. `gone` is removed, or runs on without the port, and keeps it for a last moment. */
  state: 'present' | 'away' | 'gone'
  /** How it reaches skep's proxy: the subnets that it connects from, and the host's address to connect to. */
  hop: { from: string[]; to: string }
}

export interface HeldClaim {
  claim: PortClaim
  holder: PortHolder
}

/** Whoever claims a port asks first, so that no retry takes it in a pause of its holder. */
export interface PortHolders {
  /**
   * Undefined if the claim may try to bind. Ask again regularly while the claim waits: the holder is remembered for that
   * long, also across a boot. With `succeedsDocker`, the port passes from Docker's swarm without delay, as in a migration.
   */
  waitFor(claim: PortClaim, options?: { succeedsDocker: boolean }): PortHolder | undefined
  /** Ends a claim at once, so that a later one waits for no holder that has gone by then. */
  withdraw(claim: PortClaim): void
}

/** How long a port is kept for the successor of its holder, as between `compose down` and `compose up`. */
export const successorWaitMs = 30_000

/** The claims for a port at all addresses. */
export function claimsOfPort(protocol: Protocol, port: number): PortClaim[] {
  return ['0.0.0.0', '::'].map((address) => ({ protocol, address, port }))
}

export function describeHolder({ kind, name }: PortHolder): string {
  return {
    container: `the container ${name}`,
    'docker-container': `Docker's container ${name}`,
    service: `a task of ${name}`,
    'docker-service': `Docker's swarm (${name})`,
    unit: `the host's ${name}`,
    program: `the program ${name}`,
  }[kind]
}

/** The end of a sentence about the port. */
export function describeHolding(holder: PortHolder): string {
  const title = describeHolder(holder)
  return {
    present: `is in use by ${title}`,
    away: `is kept for ${title}, which had it and does not run`,
    gone: `is kept for up to ${successorWaitMs / 1000} s more, in case ${title} takes it again`,
  }[holder.state]
}

/** What makes the holder give up the port for good. A stop is not enough for anything that can be started again. */
export function describeRelease({ kind, name }: PortHolder): string {
  // It listens for the services that it starts on demand (systemd.socket(5)).
  if (kind === 'program' && name === 'systemd')
    return 'disable the unit that "systemctl list-sockets" shows for the port on that host'
  return {
    container: `run "skep rm -f ${name}" on that host`,
    'docker-container': `run "docker rm -f ${name}" on that host`,
    // A protected stack refuses the removal of a service, and any stack's next deployment would bring it back.
    service: `remove the port from the service ${name}, in its Compose file if it has one`,
    'docker-service': `remove the port from its service in Docker`,
    unit: `run "systemctl disable --now ${name}" on that host`,
    program: `stop ${name} on that host`,
  }[kind]
}

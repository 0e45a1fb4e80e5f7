import type { SessionConnections } from '#agent/next-attempt.js'

/** For a session whose transports need no connection, so that none is ever lost. */
export function alwaysConnected(to: SessionConnections['to']): SessionConnections {
  const ignore = (): void => undefined
  return {
    to,
    isConnected: () => true,
    stopConnecting: ignore,
    check: ignore,
    forget: ignore,
    allowSlowHandshakes: ignore,
  }
}

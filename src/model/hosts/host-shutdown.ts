/** The error of a task whose container was stopped because its host shut down. Its program did not fail. */
export const hostShutDown = 'the host was shut down'

/** Exit code of a container whose end was not recorded, because its supervisor is gone or the host restarted. */
export const exitCodeUnknown = 255

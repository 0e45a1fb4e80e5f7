/** The error of a task whose container was stopped because its host shut down. Its program did not fail. */
export const hostShutDown = 'the host was shut down'

/** The stored problem of a host is what its node has reported, after the host's name. */
export function splitHostProblem(message: string): { host: string; text: string } {
  const [, host = '', text = message] = /^(\S+): (.*)$/s.exec(message) ?? []
  return { host, text }
}

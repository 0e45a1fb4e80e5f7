const challenge = '/.well-known/acme-challenge/'

export interface ChallengeInput {
  acmeThumbprint: string
}

/** The frontend's rules that answer HTTP-01 challenges (RFC 8555, section 8.3). */
export function challengeRules({ acmeThumbprint }: ChallengeInput): string[] {
  if (!/^[\w-]+$/.test(acmeThumbprint)) return []
  return [
    `return status 200 content-type text/plain lf-string "%[path,field(4,/)].${acmeThumbprint}" if { path_beg ${challenge} } { path_reg '^${challenge}[A-Za-z0-9_-]{1,128}$' }`,
  ]
}

/** Text that looks like a secret. */
export interface Finding {
  type: string
  /** Where it is: the path of a key, or the name of a variable. Empty in other texts. */
  key: string
  value: string
}

/** Tokens and keys that can be told by their form alone. */
const patterns: Readonly<Record<string, RegExp>> = {
  'AWS Client ID': /\b(?:A3T[A-Z0-9]|AKIA|AGPA|AIDA|AROA|AIPA|ANPA|ANVA|ASIA)[A-Z0-9]{16}\b/,
  'AWS Secret Key': /aws.{0,20}?["'][0-9a-zA-Z/+]{40}["']/i,
  'Github authentication': /\b(?:gh[pousr]_[A-Za-z0-9]{36,255}|github_pat_\w{50,255})/,
  'JSON Web Token': /\beyJ[\w-]{10,}\.eyJ[\w-]{10,}\.[\w-]{10,}/,
  'Private Key': /-----BEGIN (?:[A-Z]+ )*PRIVATE KEY-----[^]*?-----END (?:[A-Z]+ )*PRIVATE KEY-----/,
}

/** The names of variables whose values are secrets, as a rule. */
const secretName = /pass(?:word|wd|phrase)?|pwd|secret|token|credential|private|api_?key|access_?key|auth/i

/** The secrets in a text by their form, at most one of each kind. */
export function secretsIn(key: string, text: string): Finding[] {
  return Object.entries(patterns).flatMap(([type, pattern]) => {
    const value = pattern.exec(text)?.[0]
    return value === undefined ? [] : [{ type, key, value }]
  })
}

/** Finds secrets in a file. In a file of variables, each line has its own name. */
export function secretsInFile(text: string): Finding[] {
  const whole = secretsIn('', text)
  return whole.map((one) => {
    const line = text.split('\n').find((part) => part.includes(one.value.split('\n')[0] ?? ''))
    return { ...one, key: /^\s*(?:export\s+)?(\w+)\s*=/.exec(line ?? '')?.[1] ?? '' }
  })
}

/** Whether a text has a value of its own. Variables (`$A`, `${A}`) are not replaced before they are published. */
export function isLiteral(value: string): boolean {
  return /^[^$\s][^]*[^}\s]$/.test(value.replaceAll('$$', 'X')) && value.length > 2
}

/** Whether a variable's name tells that its value is secret. */
export function isSecretName(name: string): boolean {
  return secretName.test(name)
}

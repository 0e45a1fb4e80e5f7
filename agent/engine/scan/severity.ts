import { severities, type Severity } from '#model/engine-api/image-scan.js'

export interface Rating {
  severity: Severity
  score?: number
}

export const unrated: Rating = { severity: 'unknown' }

export const rank = (severity: Severity): number => severities.indexOf(severity)

/** The words that databases use besides scores. */
const words: Readonly<Record<string, Severity>> = {
  critical: 'critical',
  high: 'high',
  important: 'high',
  medium: 'medium',
  moderate: 'medium',
  low: 'low',
  negligible: 'low',
  unimportant: 'low',
}

/** The severity for a word of a database. */
export function ratingOfWord(word: unknown): Rating {
  return { severity: (typeof word === 'string' ? words[word.toLowerCase()] : undefined) ?? 'unknown' }
}

import * as calculator from 'ae-cvss-calculator'
import { unrated, type Rating } from './severity.js'

/** Node.js puts all that a CommonJS module exports under `default`, and bundles do not. */
const { fromVector } =
  'fromVector' in calculator ? calculator : (calculator as unknown as { default: typeof calculator }).default

const known = new Map<string, Rating>()
const knownMax = 50_000

/** The severity for a CVSS vector of any version, by the bands of first.org/cvss/v3.1/specification-document. */
export function ratingOfVector(vector: string): Rating {
  const present = known.get(vector)
  if (present) return present
  const rating = calculate(vector)
  if (known.size < knownMax) known.set(vector, rating)
  return rating
}

function calculate(vector: string): Rating {
  const parsed = fromVector(vector) as { calculateScores(): { base?: number } } | undefined
  const score = parsed?.calculateScores().base
  if (score === undefined || !Number.isFinite(score)) return unrated
  return { severity: score >= 9 ? 'critical' : score >= 7 ? 'high' : score >= 4 ? 'medium' : 'low', score }
}

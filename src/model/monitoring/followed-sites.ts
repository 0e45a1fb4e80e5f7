import type { Finding } from './doctor-report.js'
import type { Site } from './site.js'

/** A site with the result of its latest check. Times are in RFC 3339. */
export interface FollowedSite extends Site {
  /** When that check ended. Absent until the first one has, and the state is then `unchecked`. */
  CheckedAt?: string
  /** When the check began that still runs, if it takes unusually long. The state may no longer hold. */
  WaitsSince?: string
}

/** A line of the answer of `GET /skep/v1/sites?follow=1`. It replaces the line before. */
export interface FollowedSites {
  Sites: FollowedSite[]
  /** The problems of the sites that fail. */
  Findings: Finding[]
}

/** The longest time between two lines. */
export const followedSitesQuietMaxMs = 2_000

import type { ComponentType } from 'preact'

export interface PageProps {
  /** The part of the address that `:ref` stands for. */
  reference: string
  query: URLSearchParams
}

/** An object that the search finds. */
export interface SearchEntry {
  kind: string
  name: string
  /** Shown beside the name, and searched too. */
  detail?: string
  /** Found by its beginning. */
  id?: string
  href: string
}

export interface Page {
  /** Such as `/services/:ref`. */
  path: string
  /** It is drawn once the first state has arrived, and anew for another `reference`. */
  component: ComponentType<PageProps>
  /** The name of its entry in the navigation, if it has one. */
  navigation?: string
  /** Whether it has nothing to show unless the daemon is a manager. */
  needsSwarm?: boolean
  needsAdmin?: boolean
  /** Objects for the search that the live state does not have. Called each time that the search opens. */
  listSearchEntries?(): Promise<SearchEntry[]>
}

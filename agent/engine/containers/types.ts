/** The `filters` of a list request: any of a key's values may match. */
export interface ListFilters {
  has(key: string): boolean
  get(key: string): readonly string[]
  exact(key: string, candidate: string): boolean
  prefix(key: string, candidate: string): boolean
  match(key: string, candidate: string): boolean
  labels(key: string, labels: Record<string, string> | undefined): boolean
  flag(key: string): boolean | undefined
}

export interface ListOptions {
  all: boolean
  limit?: number
  size: boolean
  filters: ListFilters
  /** The limit and the filters treat the other containers as if they did not exist. */
  isVisible?: (name: string, labels: Record<string, string> | undefined) => boolean
}

export interface TerminalSize {
  rows: number
  columns: number
}

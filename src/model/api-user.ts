/** The client of the Engine API, as authorization plugins see it. Empty without a client certificate. */
export interface ApiUser {
  /** The client's certificates in PEM, its own first, and the common name in it. */
  certificates?: readonly string[]
  user?: string
}

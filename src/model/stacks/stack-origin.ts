/** The location of the project that `skep deploy` has last deployed as a stack. It tells two projects of one name apart. */
export interface StackOrigin {
  /** The host name of the client's machine. */
  machine: string
  /** The project's directory on that machine. */
  directory: string
  /** Its git remote and its directory in the repository, as `github.com/acme/shop/api`. Empty without one. */
  repository: string
}

export interface StackOriginJson {
  Machine: string
  Directory: string
  Repository: string
}

/** The most characters that are stored of each field. */
export const originLengthMax = 500

export function encodeOrigin({ machine, directory, repository }: StackOrigin): StackOriginJson {
  return { Machine: machine, Directory: directory, Repository: repository }
}

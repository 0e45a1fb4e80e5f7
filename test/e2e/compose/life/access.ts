/** What the owner's files open, in the test's own terms. Nothing here comes from skep. */

export interface PublishedPort {
  port: number
  /** The default is TCP. */
  protocol?: 'udp'
  /** The only address of a host at which it is open. */
  address?: string
  /** The subnets of its clients. */
  allow?: readonly string[]
}

export interface Route {
  url: string
  allow?: readonly string[]
  /** `USER:PASSWORD`, if it has `basic-auth`. */
  login?: string
}

export interface Access {
  ports: readonly PublishedPort[]
  routes: readonly Route[]
}

/** No packet between hosts may show one of these. */
export const marks = {
  /** Each row and each upload's name begins with it. */
  row: 'marked-write',
  password: 'marked-password',
  ofExamples: 'only-an-example',
  ofRoute: Buffer.from('ann:secret').toString('base64'),
}

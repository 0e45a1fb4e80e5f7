import type { Service, ServiceSpec } from '#model/service.js'

/** What the client has done about the image, besides sending its name. */
export interface ImageIntent {
  /** It has just asked this daemon for the registry's digest, as Docker's clients do for `--image` and in a deploy. */
  wasLookedUp: boolean
  /** It is `service update` of Docker's client 29, which looks nothing up, even for `--image` (docker/cli#7302). */
  skipsLookUp?: boolean
  /** The previous spec is restored, with its image. */
  isRollback: boolean
  /** The tasks are only restarted, so the service keeps its build. */
  keepsImage?: boolean
  /** Nothing is changed, and shipped files have yet to be sent. */
  isPlan?: boolean
  /** Whether the service's stack has or gets the defaults of `skep deploy`, if the request shows that. */
  hasDefaults?: boolean
}

/** A spec as the managers get it. */
export interface CompletedSpec {
  spec: ServiceSpec
  warnings: string[]
}

/** Needs of the service endpoints for images that no registry has. */
export interface ServiceImagesBackend {
  /** Whether the managers' newest image of that name was neither pulled nor pushed. */
  hasOwn(name: string): Promise<boolean>
  /** The spec with the pinned image that it is to have, if any, and warnings. `stored` is absent for a new service. */
  pin(spec: ServiceSpec, stored: Service | undefined, intent: ImageIntent): Promise<CompletedSpec>
}

/** The driver of a named volume, with the options that the volume was created with. */
export interface VolumeDriver {
  name: string
  options: Record<string, string>
}

/**
 * The kind of the question that asks a node about the driver of a volume. Its body is the volume's name. The
 * answer is a `VolumeDriver` in JSON, or `null` if the node does not have the volume.
 */
export const volumeDriverQuestion = 'volume-driver'

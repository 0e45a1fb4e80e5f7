/** The driver of a named volume, with the options that the volume was created with. */
export interface VolumeDriver {
  name: string
  options: Record<string, string>
}

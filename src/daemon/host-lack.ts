/** Something that skepd needs, and that the host does not have. */
export interface HostLack {
  /** A program, a file or a feature of the kernel. */
  part: string
  fault: string
  /** Whether the fault continues a sentence about the part, as "is not installed" does. */
  isPredicate?: boolean
  remedy?: string
}

export const notInstalled = (part: string, remedy: string): HostLack => ({
  part,
  fault: 'is not installed',
  isPredicate: true,
  remedy,
})

/** `conmon: it is not installed; install the package conmon` */
export function describeLack({ part, fault, isPredicate, remedy }: HostLack): string {
  return `${part}: ${isPredicate ? 'it ' : ''}${fault}${remedy === undefined ? '' : `; ${remedy}`}`
}

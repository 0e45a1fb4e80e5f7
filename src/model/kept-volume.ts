/** On a volume that was set aside: the name that it had. `volume prune` leaves such a volume alone. */
export const keptAsideLabel = 'skep.kept-aside'

/** On a volume that was set aside: when its node removes it, in RFC 3339. Without the label, it stays. */
export const keptUntilLabel = 'skep.kept-until'

/** The name of a volume that a move has set aside. */
export function asideName(name: string, moveId: string): string {
  return `${name.slice(0, 230)}.old-${moveId.slice(0, 12)}`
}

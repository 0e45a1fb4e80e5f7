/** A name for people: `shop_db.data.N` for the volume of each replica, and 12 digits of an id or digest that has 64. */
export function formatName(name: string): string {
  return name.replaceAll('{{.Task.Slot}}', 'N').replaceAll(/\b([0-9a-f]{12})[0-9a-f]{52}\b/g, '$1')
}

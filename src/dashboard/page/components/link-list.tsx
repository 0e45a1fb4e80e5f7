import { Fragment, type VNode } from 'preact'

/** Names as links, with commas between them. */
export function LinkList({ names, hrefOf }: { names: readonly string[]; hrefOf(name: string): string }): VNode {
  return (
    <>
      {[...new Set(names)].map((name, index) => (
        <Fragment key={name}>
          {index > 0 && ', '}
          <a href={hrefOf(name)}>{name}</a>
        </Fragment>
      ))}
    </>
  )
}

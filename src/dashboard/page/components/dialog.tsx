import './dialog.css'
import type { ComponentChildren, VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { messageOf } from '#base/errors.js'
import { CommandLine, ErrorNote } from './layout.js'

interface DialogProps {
  label: string
  class?: string
  onClose(): void
  children: ComponentChildren
}

/** A modal dialog, open for as long as it is drawn. Escape and a click beside it call `onClose`. */
export function Dialog({ label, class: className = '', onClose, children }: DialogProps): VNode {
  const element = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    const dialog = element.current
    dialog?.showModal()
    // Closing returns the focus to where it was.
    return () => dialog?.close()
  }, [])
  return (
    <dialog
      ref={element}
      class={`dialog card ${className}`}
      aria-label={label}
      onClose={onClose}
      // The second half of a double click on the button that opens the dialog lands beside it.
      onMouseDown={(event) => event.target === element.current && event.detail < 2 && onClose()}
    >
      {children}
    </dialog>
  )
}

interface ActionDialogProps {
  title: string
  /** The command line that does the same. */
  command: string
  confirmLabel: string
  /** Whether the action replaces or removes something. */
  isDangerous?: boolean
  /** Such as while the plan is not there yet. */
  isDisabled?: boolean
  /** The dialog closes when this resolves, and shows the error when it rejects. */
  onConfirm(): Promise<unknown>
  onClose(): void
  /** The fields and the plan. */
  children: ComponentChildren
}

/** Asks before an action. */
export function ActionDialog(props: ActionDialogProps): VNode {
  const [state, setState] = useState<{ isRunning?: boolean; error?: string }>({})
  const submit = (event: Event): void => {
    event.preventDefault()
    if (state.isRunning) return
    setState({ isRunning: true })
    props.onConfirm().then(props.onClose, (thrown: unknown) => setState({ error: messageOf(thrown) }))
  }
  return (
    <Dialog label={props.title} onClose={props.onClose}>
      <form class="action" onSubmit={submit}>
        <h2>{props.title}</h2>
        {props.children}
        <CommandLine command={props.command} />
        <ErrorNote error={state.error} />
        <div class="row action-buttons">
          <button type="button" onClick={props.onClose}>
            Cancel
          </button>
          <button
            type="submit"
            class={props.isDangerous ? 'danger' : 'primary'}
            disabled={props.isDisabled}
            // With `disabled`, the button would lose the keyboard's focus, which a refusal needs again.
            aria-disabled={state.isRunning}
          >
            {props.confirmLabel}
          </button>
        </div>
      </form>
    </Dialog>
  )
}

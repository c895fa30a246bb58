import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { Button } from './button.tsx'
import type { MenuAnchor } from './menu-anchor.ts'

interface PopupMenuProps {
  readonly anchor: MenuAnchor
  /** The accessible name. */
  readonly name: string
  readonly heading: ComponentChildren
  readonly close: () => void
  readonly children: ComponentChildren
}

/** A context menu of buttons, between which the arrow keys move. */
export function PopupMenu({ anchor, name, heading, close, children }: PopupMenuProps): JSX.Element {
  const menu = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (!anchor.isFromKeyboard) return
    const previousFocus = document.activeElement as HTMLElement | null
    const buttons = [...menu.current!.querySelectorAll('button')]
    ;(buttons[1] ?? buttons[0])?.focus()
    return () => previousFocus?.focus()
  }, [anchor])
  const onKey = (event: KeyboardEvent) => {
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key]
    if (step === undefined) return
    const buttons = [...menu.current!.querySelectorAll('button')]
    const next = buttons.indexOf(document.activeElement as HTMLButtonElement) + step
    buttons[(next + buttons.length) % buttons.length]!.focus()
    event.preventDefault()
  }
  const { x, y } = anchor
  const position = {
    ...(x > innerWidth / 2
      ? { '--right': `${innerWidth - x + 12}px` }
      : { '--left': `${x + 12}px` }),
    ...(y > innerHeight / 2
      ? { '--bottom': `${innerHeight - y + 12}px` }
      : { '--top': `${y + 12}px` }),
  }
  return (
    <div
      ref={menu}
      class="offer-menu"
      role="dialog"
      aria-label={name}
      tabIndex={-1}
      style={position}
      onKeyDown={onKey}
    >
      <p class="pointed">
        <span>{heading}</span>
        <Button aria-label="Close" title="Close (Escape)" onClick={close}>
          ✕
        </Button>
      </p>
      {children}
    </div>
  )
}

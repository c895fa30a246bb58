/** Where a menu opens, in pixels of the screen. */
export interface MenuAnchor {
  readonly x: number
  readonly y: number
  readonly isFromKeyboard?: boolean
}

/** The anchor at the element that was clicked or activated by a key. */
export function getMenuAnchor({ currentTarget, detail, type }: UIEvent): MenuAnchor {
  const { left, right, top, bottom } = (currentTarget as Element).getBoundingClientRect()
  const isFromKeyboard = detail === 0 && type !== 'pointerdown'
  // A menu opens towards the middle of the screen.
  const x = left > innerWidth / 2 ? left : right
  return { x, y: top > innerHeight / 2 ? top : bottom, isFromKeyboard }
}

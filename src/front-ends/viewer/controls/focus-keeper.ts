const controls = 'button:enabled, a[href], select, summary, [tabindex="0"]'

/**
 * When an action removes the control that has the keyboard's focus, such as a dropped message, moves
 * the focus to the nearest one that is left. Otherwise it would fall back to the page.
 */
export function keepFocus(root: HTMLElement): void {
  /** The element that the keyboard focused last, and its ancestors. */
  let path: Element[] = []
  root.addEventListener('focusin', (event) => {
    const isFromKeyboard = (event.target as Element).matches(':focus-visible')
    path = isFromKeyboard ? event.composedPath().filter((item) => item instanceof Element) : []
  })
  addEventListener('pointerdown', () => {
    path = []
  })
  new MutationObserver(() => {
    const [focused] = path
    if (!focused || focused.isConnected || document.activeElement !== document.body) return
    const container = path.find((element) => element.isConnected && element.querySelector(controls))
    path = []
    container?.querySelector<HTMLElement>(controls)?.focus({ preventScroll: true })
  }).observe(root, { childList: true, subtree: true })
}

/**
 * Scrolls a container so that an element in it is in view, and centres the element if it was not.
 * Unlike `scrollIntoView`, it does not scroll the page, which would hide the headline on a phone.
 * @param headerHeight The part of the container that a header covers, in px.
 */
export function reveal(container: Element, element: Element, headerHeight = 0): void {
  const frame = container.getBoundingClientRect()
  const { top, bottom, height } = element.getBoundingClientRect()
  if (top >= frame.top + headerHeight && bottom <= frame.bottom) return
  container.scrollTop += top - frame.top - Math.max(headerHeight, (frame.height - height) / 2)
}

import type { ButtonHTMLAttributes, JSX } from 'preact'

/** A button that does not submit a form, as a plain `<button>` would. */
export function Button(props: ButtonHTMLAttributes<HTMLButtonElement>): JSX.Element {
  return <button type="button" {...props} />
}

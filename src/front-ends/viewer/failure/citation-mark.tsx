import type { JSX } from 'preact'

/** Marks an operation that the checker names. */
export function CitationMark(): JSX.Element {
  return (
    <span
      class="citation-mark"
      role="img"
      aria-label="Named in the failure:"
      title="Named in the failure"
    >
      ✗
    </span>
  )
}

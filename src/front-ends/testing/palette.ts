/** Text styles for a report: colours in a terminal, none elsewhere. */
export interface Palette {
  /** Style of violations. */
  readonly violated: (text: string) => string
  readonly heading: (text: string) => string
  /** Style of secondary details. */
  readonly faint: (text: string) => string
}

const identity = (text: string): string => text

/** Text without colours. */
export const plainPalette: Palette = { violated: identity, heading: identity, faint: identity }

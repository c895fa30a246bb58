/** The body of a Maelstrom message. It is used unchanged as a simulator message. */
export interface Body {
  readonly type: string
  readonly [field: string]: unknown
}

/** The Maelstrom error codes that the simulator produces or interprets. */
export const codes = { keyDoesNotExist: 20, preconditionFailed: 22 } as const

/**
 * Whether an error is definite in Maelstrom's sense: the request did not take effect and never
 * will.
 */
export function isDefinite({ code }: Body): boolean {
  return [1, 10, 11, 12, 14, 20, 21, 22, 30].includes(code as number)
}

/** Whether a node runs the program under test. */
export function isServer(node: string): boolean {
  return /^n\d+$/.test(node)
}

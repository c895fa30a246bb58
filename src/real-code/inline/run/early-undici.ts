// The undici behind `fetch` and `WebSocket` saves two functions of `crypto` as it loads. An `import`
// of `node:http` loads it before any module runs, whatever the order of imports.

import { captureStack } from '../stack-frames.ts'

const callFromUndici = /\(node:internal\/crypto\/.*\n +at (\S+) \(node:internal\/deps\/undici\//

/** Returns the name of undici's function, if that has made the current call of the real `crypto`. */
const findUndiciCaller = () => callFromUndici.exec(captureStack().stack ?? '')?.[1]

/** Real random masks change nothing in a run, because `FrameUnmasker` removes them. */
export const isDrawingMasks = (): boolean => findUndiciCaller() === 'generateMask'

/** Returns advice if undici has made the current call, as for the boundary of a `FormData` body. */
export function findUndiciAdvice(): string | undefined {
  if (findUndiciCaller() === undefined) return undefined
  return 'Node.js loaded its fetch before lightcone, as it does for any import of node:http. Run node with --import lightcone/inline.'
}

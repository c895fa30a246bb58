/** One line of a stack trace. */
export interface StackFrame {
  /** The function, such as `async readConfig`; empty if it is anonymous. */
  readonly name: string
  readonly path: string
  /** From 1. */
  readonly line: number
  /** The file name and line, such as `lock.ts:12`, which are the same on every machine. */
  readonly location: string
}

/** Returns the frames of a stack trace that are neither lightcone's nor Node's, innermost first. */
export function findUserFrames(stack: string | undefined): StackFrame[] {
  return parseFrames(stack).filter(
    ({ path }) =>
      !path.startsWith('node:') && !(libraryRoot !== '' && path.startsWith(libraryRoot)),
  )
}

export function parseFrames(stack: string | undefined): StackFrame[] {
  const matches = (stack ?? '').matchAll(/^ *at (?:(.*?) \(|(async) )?(.+?):(\d+):\d+\)?$/gm)
  return [...matches].map(([, name, async, url, line]) => {
    const path = url!.replace(/^file:\/\//, '')
    const location = `${path.replace(/^.*[/\\]/, '')}:${line}`
    return { name: name ?? async ?? '', path, line: Number(line), location }
  })
}

/** The `src` or `dist` folder that this module was loaded from. */
const libraryRoot =
  /^.*[/\\](?:src|dist)[/\\]/.exec(parseFrames(new Error('here').stack)[0]?.path ?? '')?.[0] ?? ''

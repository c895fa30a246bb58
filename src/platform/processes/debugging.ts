import inspector from 'node:inspector'

/** Whether a debugger can pause this process. A pause looks exactly like an endless loop. */
export function isDebugging(): boolean {
  return inspector.url() !== undefined
}

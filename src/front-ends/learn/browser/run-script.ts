/** Available in workers only. */
declare function importScripts(...urls: readonly string[]): void

// The worker that grades answers removes these globals.
const { Blob, URL } = globalThis
const importScript = importScripts.bind(globalThis)

/**
 * Runs a script in a worker without `eval`, which the Content Security Policy forbids. On a `file:`
 * page, a worker can load only blobs that it created itself.
 */
export function runScript(text: string): void {
  const url = URL.createObjectURL(new Blob([text], { type: 'text/javascript' }))
  try {
    importScript(url)
  } finally {
    URL.revokeObjectURL(url)
  }
}

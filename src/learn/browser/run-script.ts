/** Available in workers only. */
declare function importScripts(...urls: readonly string[]): void

/**
 * Runs a script in a worker without `eval`, which the Content Security Policy forbids. On a `file:`
 * page, a worker can load only blobs that it created itself.
 */
export function runScript(text: string): void {
  const url = URL.createObjectURL(new Blob([text], { type: 'text/javascript' }))
  try {
    importScripts(url)
  } finally {
    URL.revokeObjectURL(url)
  }
}

/** Formats a lightcone command line that can be pasted into a shell. */
export function formatCommand(...words: readonly string[]): string {
  return ['npx lightcone', ...words.map((word) => quoteShellArgument(word))].join(' ')
}

/** Needs no quotes in any shell. PowerShell gives a meaning to a comma and to a leading `@`. */
const bareWord = /^[\p{L}\p{N}_+:./-][\p{L}\p{N}_@+=:./~#-]*$/u

/**
 * A drive, a UNC or relative prefix, or a file name with an extension, written with backslashes.
 */
const windowsPath = /^(?:[a-z]:|\.\.?)?\\|\\.*\.\w+$/i

/**
 * Quotes one argument. Double quotes and forward slashes mean the same in POSIX shells, cmd.exe and
 * PowerShell, so they are used wherever possible. A word that no common form can express (one with
 * `$`, for example) is quoted for PowerShell on Windows and for a POSIX shell elsewhere.
 */
export function quoteShellArgument(
  word: string,
  platform: NodeJS.Platform = process.platform,
): string {
  if (platform === 'win32')
    return quoteForWindows(windowsPath.test(word) ? word.replaceAll('\\', '/') : word)
  if (bareWord.test(word)) return word
  return /["$`\\!]/.test(word) ? `'${word.replaceAll("'", "'\\''")}'` : `"${word}"`
}

function quoteForWindows(word: string): string {
  if (bareWord.test(word)) return word
  // PowerShell treats typographic quotes like their ASCII counterparts.
  if (/[$`“”„]/.test(word)) return `'${word.replace(/['‘’‚‛]/g, '$&$&')}'`
  return `"${word.replaceAll('"', '""')}"`
}

// A stored checkpoint holds the digest of its scenario's code. Replacing a removed name in that code
// changes the digest but not the search, so the checkpoint must still resume. This file puts the
// removed names back, and the digest then shows whether anything else has changed.

/** The removed names of the option `servers`, of which each system's client had one. */
const serverListNames = ['cell', 'ensemble', 'instances', 'nodes']
const exportNames = { allEqual: 'alike', storeAdministrator: 'administrator' }

const namePattern = new RegExp(`\\b(servers|${Object.keys(exportNames).join('|')})\\b`)

/** Each use of a name doubles the spellings, so further uses stay as they are. */
const usesMax = 12

/**
 * Yields minified code with each subset of its uses of those names put back, starting with the
 * empty subset. A use of `servers` may always have had that name, as in a cluster's options.
 */
export function* listEarlierSpellings(code: string): Generator<string> {
  // The names are at the odd indexes.
  const pieces = code.split(namePattern)
  const useCount = Math.min((pieces.length - 1) / 2, usesMax)
  for (const servers of serverListNames) {
    const removedNames: Record<string, string> = { servers, ...exportNames }
    for (let subset = 0; subset < 2 ** useCount; subset++) {
      const spelling = [...pieces]
      for (let use = 0; use < useCount; use++)
        if (subset & (1 << use)) spelling[2 * use + 1] = removedNames[pieces[2 * use + 1]!]!
      yield spelling.join('')
    }
  }
}

/** Returns minified code with and without the bound `crashes: 0`, which changes no search. */
export function listWithoutZeroCrashes(code: string): Set<string> {
  return new Set([code, code.replace(/,crashes:0(?=[,}])|(?<=\{)crashes:0(?:,|(?=\}))/g, '')])
}

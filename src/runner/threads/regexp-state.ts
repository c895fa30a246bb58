// All regular expressions of a thread share the last match and one backtracking stack. V8 moves that
// stack to the heap when it grows, and frees it again later. A match that the inspector has
// interrupted keeps the old address, so the process crashes if another match moves the stack
// meanwhile (seen in Node.js 20, 24 and 26).

const groupNumbers = [1, 2, 3, 4, 5, 6, 7, 8, 9] as const

/** The frame of a built-in function that can match has one of these, also in a subclass. */
const matchingNames = ['RegExp', '.exec', '.test', '.match', '.replace', '.search', '.split']

/** On a shorter subject, V8 interprets a new pattern, which does not use the stack. */
const compiledSubjectLength = 1_000

let resetCount = 0

/**
 * Whether a frame such as `RegExp.exec (<anonymous>)` may be in a match. In optimized code, `test`
 * has no frame.
 */
export function mayBeMatching(frame: string): boolean {
  return frame.endsWith(' (<anonymous>)') && matchingNames.some((name) => frame.includes(name))
}

/**
 * Runs `work`, and then restores `RegExp.$1` and its siblings, which interrupted code may be about
 * to read. They cannot be assigned, so this repeats an equivalent match. It also returns the
 * backtracking stack to its initial address.
 */
export function preserveRegExpState<Result>(work: () => Result): Result {
  const { input, leftContext, lastMatch, rightContext } = RegExp
  const groups = groupNumbers.map((number) => RegExp[`$${number}`])
  try {
    return work()
  } finally {
    const text = leftContext + lastMatch + rightContext
    // A lookaround may have captured text outside the match.
    const captures = groups
      .slice(0, groups.findLastIndex(Boolean) + 1)
      .map((group) => `(?=[^]{${text.indexOf(group)}}([^]{${group.length}}))`)
    const before = `(?<=^${captures.join('')}[^]{${leftContext.length}})`
    const pattern = new RegExp(`${before}[^]{${lastMatch.length}}`, 'y')
    pattern.lastIndex = leftContext.length
    pattern.exec(text)
    RegExp.input = input
    resetBacktrackingStack()
  }
}

/**
 * V8 resets the stack after the first use of a compiled pattern. This pattern does not match, so the
 * last match is unchanged.
 */
function resetBacktrackingStack(): void {
  new RegExp(`^${resetCount++}`).test(' '.repeat(compiledSubjectLength))
}

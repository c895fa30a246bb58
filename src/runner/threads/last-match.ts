const groupNumbers = [1, 2, 3, 4, 5, 6, 7, 8, 9] as const

/**
 * Runs `work`, and then restores `RegExp.$1` and its siblings, which interrupted code may be about
 * to read. They cannot be assigned, so this repeats an equivalent match.
 */
export function preserveLastMatch<Result>(work: () => Result): Result {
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
  }
}

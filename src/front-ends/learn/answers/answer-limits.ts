// The limits of an answer in every front end. They count, so that no verdict depends on a machine's
// speed or on the size of its stack. docs/course-rules.md states them.

/** The most loop iterations and function calls in an exercise, and in one part of a lab. */
export const STEPS_MAX = { exercise: 200_000_000, labPart: 2_000_000_000 }

/**
 * The most calls of an exercise's functions that may be active at once, and the deepest syntax tree.
 * The smallest stack is that of a browser's worker. Chromium's holds about 3,900 small calls, and
 * lets TypeScript compile at least 250 levels.
 */
export const CALL_DEPTH_MAX = 3_200
export const SYNTAX_DEPTH_MAX = 200

export const FILE_BYTES_MAX = 1_000_000

/**
 * Stands for the text of a file above `FILE_BYTES_MAX`, which is not read. The compiler refuses it
 * only if the answer imports the file.
 */
export const OVERSIZED_TEXT = '\0oversized'

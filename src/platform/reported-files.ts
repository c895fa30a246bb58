/** The paths of the user's files that reports have named. The viewer shows excerpts of them. */
export const reportedFiles = new Set<string>()

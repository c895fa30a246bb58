import { createHash } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { parseToken } from '../explore/replay/token.ts'
import { writeFailure } from './corpus.ts'
import { formatPath, getReportFolder } from './project.ts'

/** Six lines of a report. */
const tokenLengthMax = 720

/**
 * Returns the argument of `replay` for a failure outside the corpus: its token or, if that is long,
 * the path of a file with the same contents.
 */
export function createReplayArgument(token: string): string {
  if (token.length <= tokenLengthMax) return token
  const folder = getReportFolder()
  const digest = createHash('sha256').update(token).digest('hex').slice(0, 12)
  const path = join(folder, `failure-${digest}.json`)
  try {
    mkdirSync(folder, { recursive: true })
    writeFailure(path, parseToken(token))
    return formatPath(path)
  } catch {
    // In a read-only project, the token is all that keeps the run.
    return token
  }
}

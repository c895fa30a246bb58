import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { writeFailure } from './corpus.ts'
import { formatPath, getReportFolder, projectFolder } from './project.ts'
import { encodeToken, parseToken } from './token.ts'

/** Six lines of a report. */
export const tokenLengthMax = 720

/**
 * Returns the argument of `replay` for a failure outside the corpus: its token or, if that is long,
 * the path of a file with the same contents.
 * @param createRecord Returns the file's contents, which may be more than a token holds.
 */
export function createReplayArgument(
  token: string,
  project = projectFolder(),
  createRecord = (): FailureRecord => parseToken(token),
): string {
  return toPortableToken(token).length <= tokenLengthMax
    ? token
    : writeReplayFile(token, project, createRecord)
}

/** Without the optional fields, the choice of a file and its name are the same on every machine. */
function toPortableToken(token: string): string {
  const { host: _host, shrunkFrom: _original, isShrunk: _mark, ...portable } = parseToken(token)
  return encodeToken(portable)
}

/** Writes a failure beside the reports. Returns the path or, if it cannot be written, the token. */
function writeReplayFile(
  token: string,
  project: string,
  createRecord: () => FailureRecord,
): string {
  const key = toPortableToken(token)
  const name = `failure-${createHash('sha256').update(key).digest('hex').slice(0, 12)}.json`
  try {
    // A project without node_modules, as under Yarn Plug'n'Play, does not get one.
    const folder = existsSync(join(project, 'node_modules'))
      ? formatPath(getReportFolder(project))
      : mkdtempSync(join(tmpdir(), 'lightcone-'))
    const path = `${folder}/${name}`
    mkdirSync(folder, { recursive: true })
    writeFailure(path, createRecord())
    return path
  } catch {
    // In a read-only project, the token is all that keeps the run.
    return token
  }
}

import { existsSync } from 'node:fs'
import { join } from 'node:path'

export function refuse(message: string): never {
  console.error(message)
  process.exit(64)
}

export function parseRepeats(text: string): number {
  const repeats = Number(text)
  if (!Number.isInteger(repeats) || repeats < 1)
    refuse(`Expected --repeats to be a positive integer, got ${text}.`)
  return repeats
}

/** Returns the built checkout that `LIGHTCONE_RELEASE` names, if it is set. */
export function findRelease(): string | undefined {
  const path = process.env.LIGHTCONE_RELEASE
  if (path !== undefined && !existsSync(join(path, 'dist')))
    refuse(`Expected LIGHTCONE_RELEASE to name a built checkout, but ${path} has no dist.`)
  return path
}

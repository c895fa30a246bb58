import { UsageError } from './errors.ts'

/** `process.versions`. A global would prove nothing, since tests under Node.js may have a shim. */
export type RuntimeVersions = Readonly<Record<string, string | undefined>>

/** As in `engines` of package.json. */
const nodeMajorMin = 26

const findOtherRuntime = (versions: RuntimeVersions) =>
  ['Bun', 'Deno'].find((runtime) => runtime.toLowerCase() in versions)

/** Bun and Deno report a version of Node.js too, which is ignored. */
export function isOldNode(versions: RuntimeVersions): boolean {
  return !findOtherRuntime(versions) && Number.parseInt(versions.node!, 10) < nodeMajorMin
}

/** Returns the error for Bun, Deno or an old Node.js; `null` in any other runtime. */
export function createRuntimeError(versions: RuntimeVersions, subject: string): UsageError | null {
  const name = isOldNode(versions) ? `Node.js ${versions.node}` : findOtherRuntime(versions)
  if (name === undefined) return null
  return new UsageError(
    `lightcone does not support ${name}, so run ${subject} with Node.js ${nodeMajorMin} or later.`,
    { code: 'unsupported-feature' },
  )
}

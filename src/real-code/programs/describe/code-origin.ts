import { formatLocation } from '../../../simulator/kernel/stack-frames.ts'
import type { ProjectImage } from '../loader/project-image.ts'
import type { Jobs } from '../loop/jobs.ts'
import { captureCallSites } from './call-sites.ts'

/** The key of the user's latest line in the async context. */
const lineKey = {}

/**
 * Returns the user's line behind a program's running code, for the notice of a slow run. The callbacks
 * that the code schedules inherit it, so it is also known where a package sends a request later.
 */
export function locateProgramCode(image: ProjectImage, jobs: Jobs): string | null {
  const own = captureCallSites(image).find((it) => it.isOwn)
  if (own !== undefined) {
    const line = formatLocation(own.source.virtualPath, own.line)
    jobs.context = new Map(jobs.context).set(lineKey, line)
  }
  return (jobs.context?.get(lineKey) as string | undefined) ?? null
}

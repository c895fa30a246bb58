import { join } from 'node:path'
import type { CourseFolder } from '../../learn/grading/course-folder.ts'
import { writeSite } from '../../learn/grading/course-site.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { console } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'

/** `lightcone learn --site`: exports a course as a static website. */
export async function siteCommand(course: CourseFolder, folder: string): Promise<ExitCode> {
  const progressLine = new ProgressLine(process.stderr)
  let site: Awaited<ReturnType<typeof writeSite>>
  try {
    site = await writeSite(course, folder, (written) =>
      progressLine.show(() => `${written} of ${course.exercises.length} exercises written`),
    )
  } finally {
    progressLine.clear()
  }
  console.log(
    `The course is written: open ${join(folder, 'index.html')}, or put the folder on any web host.`,
  )
  if (!site.hasTypes)
    console.log(
      "Its editor completes lightcone's names, but knows no types: for them, npm install typescript@6 here, and write it again.",
    )
  return exitCodes.ok
}

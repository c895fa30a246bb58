import { join } from 'node:path'
import type { CourseFolder } from '../../learn/grading/course-folder.ts'
import { writeSite } from '../../learn/grading/course-site.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { console } from '../output/console.ts'
import { ProgressLine } from '../output/progress-line.ts'

/** `lightcone learn --site`: writes a course as pages, and says where. */
export async function siteCommand(course: CourseFolder, folder: string): Promise<ExitCode> {
  const line = new ProgressLine(process.stderr)
  let site: Awaited<ReturnType<typeof writeSite>>
  try {
    site = await writeSite(course, folder, (written) =>
      line.show(() => `${written} of ${course.exercises.length} exercises written`),
    )
  } finally {
    line.clear()
  }
  console.log(`The course is written: open ${join(folder, 'index.html')}, or put the folder on any web host.`)
  if (!site.hasTypes)
    console.log(
      "Its editor completes lightcone's names, but knows no types: for them, npm install typescript@6 here, and write it again.",
    )
  return exitCodes.ok
}

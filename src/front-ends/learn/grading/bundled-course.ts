import { existsSync } from 'node:fs'
import { resolvePackagePath } from '../../../platform/package-paths.ts'

/** The path of the course that ships with lightcone. In a student copy, it is the package itself. */
export const shippedCourse = resolvePackagePath(
  existsSync(resolvePackagePath('course.md')) ? '.' : 'course',
)

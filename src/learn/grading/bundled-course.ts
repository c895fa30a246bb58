import { resolvePackagePath } from '../../runner/package-paths.ts'

/** The course that comes with lightcone. */
export const shippedCourse = resolvePackagePath('course')

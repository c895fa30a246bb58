import { resolvePackagePath } from '../../runner/package-paths.ts'

/** The path of the course that ships with lightcone. */
export const shippedCourse = resolvePackagePath('course')

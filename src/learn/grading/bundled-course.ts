import { resolvePackagePath } from '../../runner/package-paths.ts'

export const shippedCourse = resolvePackagePath('course')

import { builtPackage } from '../test/cli/built-package.ts'

/** A run of selected files may not need the package, so there the first test that does builds it. */
export function setup(): void {
  if (!process.argv.some((argument) => /^test[\\/]|\.test\b/.test(argument))) builtPackage()
}

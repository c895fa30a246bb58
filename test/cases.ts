/**
 * Returns the number of random cases to try: `all` under `npm run test:exhaustive`, and otherwise
 * `reduced`.
 *
 * @param reduced Defaults to a sixth of `all`.
 */
export function cases(all: number, reduced = Math.ceil(all / 6)): number {
  return process.env.MODE === 'exhaustive' ? all : reduced
}

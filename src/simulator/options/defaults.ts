/** A copy without the keys whose value is `undefined`, to be spread over defaults. */
export function withoutUndefined<Options extends object>(options: Options | undefined): Options {
  const defined = Object.entries(options ?? {}).filter(([, value]) => value !== undefined)
  return Object.fromEntries(defined) as Options
}

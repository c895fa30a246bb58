/** The matchers whose parentheses are easily forgotten, because they need no argument. */
const bareMatcher =
  /^to(?:Be(?:Truthy|Falsy|Defined|Undefined|Null|Nullable|NaN|Called)|HaveBeenCalled(?:Once)?|HaveRe(?:turned|solved)|Return|Throw(?:Error)?)$/

/**
 * Whether a key of an `expect(…)` names a matcher whose argument is evaluated next. That may throw
 * or never finish, as in `expect(a).toBe(await read())`, so a correct test may not reach the call.
 */
export function isMatcherWithArgument(key: PropertyKey): boolean {
  return typeof key === 'string' && /^to[A-Z]/.test(key) && !bareMatcher.test(key)
}

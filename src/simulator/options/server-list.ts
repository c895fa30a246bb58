import { invalid } from './messages.ts'

/**
 * Returns a client's `servers` option, which may also be given under a deprecated name.
 * @throws UsageError unless exactly one of the two is given.
 */
export function resolveServerList<Alias extends string>(
  options: { readonly [Key in 'servers' | NoInfer<Alias>]?: readonly string[] },
  alias: Alias,
  client: string,
): readonly string[] {
  const { servers, [alias]: aliased } = options
  if (servers !== undefined && aliased !== undefined)
    throw invalid(
      `Expected ${client}() to be given servers or ${alias}, got both; leave ${alias} out.`,
    )
  const list = servers ?? aliased
  if (list === undefined)
    throw invalid(
      `Expected ${client}({ servers }), or its older name ${alias}, to be given, such as ['n1', 'n2', 'n3'].`,
    )
  return list
}

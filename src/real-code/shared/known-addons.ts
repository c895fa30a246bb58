import { findPackage } from '../../platform/compiler/files.ts'

export interface AddonRules {
  /** Whether its results are known to depend only on the arguments. Otherwise that is checked. */
  readonly isPure?: boolean
  /** Whether programs must do without it. They cannot pass native objects, and copy each call. */
  readonly isInlineOnly?: boolean
  /** Adds to a call's arguments the random values that the addon would draw itself. */
  seedArguments?(functionName: string, args: unknown[], randomBytes: (size: number) => Buffer): void
}

const SALT_BYTES = 16

/** The end of the name of a package that holds another's binary for one platform. */
const PLATFORM_SUFFIX = /-(linux|linuxmusl|darwin|win32|freebsd)-[\w-]+$/

/** Test runners and loaders compile, resolve and watch modules with these. */
const TOOLS =
  '@rolldown/binding @rollup/rollup @swc/core @next/swc @oxc-node/core @oxc-parser/binding @oxc-resolver/binding @oxc-transform/binding @unrs/resolver-binding lightningcss @tailwindcss/oxide @parcel/watcher fsevents'

/** These speed up ws, msgpackr and cbor-x, which fall back to JavaScript in a program. */
const ACCELERATORS =
  'bufferutil utf-8-validate msgpackr-extract @msgpackr-extract/msgpackr-extract cbor-extract @cbor-extract/cbor-extract'

/** The packages whose addons run without being listed in the option `addons`. */
export const knownAddons: ReadonlyMap<string, AddonRules> = new Map<string, AddonRules>([
  ...`${TOOLS} ${ACCELERATORS}`.split(' ').map((name) => [name, { isInlineOnly: true }] as const),
  // Programs and inline tests each have a guard of their own for it.
  ['better-sqlite3', {}],
  // These two draw their salts in JavaScript.
  ['bcrypt', { isPure: true }],
  ['argon2', { isPure: true }],
  [
    '@node-rs/argon2',
    {
      seedArguments(functionName, args, randomBytes) {
        if (!functionName.startsWith('hash')) return
        const options = args[1] as { readonly salt?: unknown } | undefined
        args[1] = { ...options, salt: options?.salt ?? randomBytes(SALT_BYTES) }
      },
    },
  ],
  [
    '@node-rs/bcrypt',
    {
      seedArguments(functionName, args, randomBytes) {
        if (functionName.startsWith('hash')) args[2] ??= randomBytes(SALT_BYTES)
      },
    },
  ],
])

/** Returns the name of an addon's package, as the option `addons` lists it. */
export function findAddonPackage(path: string): string | undefined {
  if (path.endsWith('better_sqlite3.node')) return 'better-sqlite3'
  return findPackage(path)?.name.replace(PLATFORM_SUFFIX, '')
}

/** @param listed The option `addons`. */
export function isAddonAllowed(
  name: string,
  listed: readonly string[],
  caller: 'program' | 'inline',
): boolean {
  const rules = knownAddons.get(name)
  return (
    listed.includes(name) || (rules !== undefined && (caller === 'inline' || !rules.isInlineOnly))
  )
}

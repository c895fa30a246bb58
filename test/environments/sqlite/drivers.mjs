import { fileURLToPath } from 'node:url'

export const drivers = ['better-sqlite3', 'node:sqlite']

/** The folder of the newest better-sqlite3, or of the alias that `BETTER_SQLITE3` names. */
export const betterSqlite3 = fileURLToPath(
  new URL(`node_modules/${process.env.BETTER_SQLITE3 ?? 'better-sqlite3'}`, import.meta.url),
)

// Compiles the selected version of better-sqlite3 if it comes without binaries.

import { execSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { betterSqlite3 as cwd } from './drivers.mjs'

if (!['prebuilds', 'build'].some((folder) => existsSync(`${cwd}/${folder}`)))
  execSync('npm run build-release', { cwd, stdio: 'inherit' })

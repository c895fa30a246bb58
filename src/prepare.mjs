// Builds the package when npm installs it from git or from a folder. npm also runs this script
// after `npm install` in a checkout, where no build is wanted.
import { execSync } from 'node:child_process'
import { existsSync } from 'node:fs'

const isInstalledElsewhere = process.env.npm_config_local_prefix !== process.cwd()
if (isInstalledElsewhere && !existsSync('dist'))
  execSync('npm run --silent build', { stdio: 'inherit' })

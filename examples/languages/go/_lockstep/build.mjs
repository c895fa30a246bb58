// Usage: node build.mjs <output file>, in the folder of a Go package main.
//
// Builds the package to run in lockstep with lightcone: on virtual time, on one thread, and with
// seeded maps, select and random numbers. It uses `go build -overlay`, so it changes neither the
// package nor the Go installation.
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'

const patches = {
  // No thread preempts goroutines by the real clock.
  'runtime/proc.go': [/(const haveSysmon = ).*/, '$1false'],
  // Keys have the same hashes in every process.
  'runtime/rand.go': [/globalRand\.state\.Init\(\*seed\)/, 'clear(seed[:]); $&'],
  'syscall/syscall_unix.go': [
    /^func Read\(.*/m,
    '$& if fd == 0 && LockstepRead != nil { return LockstepRead(p), nil }',
  ],
  'syscall/syscall_linux.go': [/^func (?:Syscall6?|RawSyscall6)\(.*/gm, '$& lockstepCheck(trap)'],
}

function fail(message) {
  process.stderr.write(`${message}\n`)
  process.exit(1)
}

const runGo = (...args) => execFileSync('go', args, { encoding: 'utf8' }).trim()
const [output] = process.argv.slice(2)
if (output === undefined) fail('Usage: node build.mjs <output file>')
const { GOROOT, GOVERSION, GOOS } = JSON.parse(runGo('env', '-json'))
if (!GOVERSION.startsWith('go1.27.') || GOOS !== 'linux')
  fail(
    `The overlay patches the runtime of Go 1.27 for Linux, but this is ${GOVERSION} for ${GOOS}.`,
  )

const folder = mkdtempSync(join(tmpdir(), 'lockstep-'))
process.on('exit', () => rmSync(folder, { recursive: true }))

function writeTemporary(name, text) {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const replacements = {
  [join(GOROOT, 'src/runtime/time_fake.go')]: join(import.meta.dirname, 'runtime.go'),
  [join(GOROOT, 'src/syscall/time_fake.go')]: join(import.meta.dirname, 'syscall.go'),
  [resolve('lockstep_driver.go')]: writeTemporary(
    'import.go',
    `package main\nimport _ "${runGo('list', '-find', '.')}/lockstep_driver"\n`,
  ),
}
const driver = join(import.meta.dirname, 'driver')
for (const name of readdirSync(driver))
  replacements[resolve('lockstep_driver', name)] = join(driver, name)
for (const [file, [pattern, replacement]] of Object.entries(patches)) {
  const path = join(GOROOT, 'src', file)
  const text = readFileSync(path, 'utf8')
  if (text.search(pattern) < 0) fail(`${GOVERSION} is not supported, because ${file} has changed.`)
  replacements[path] = writeTemporary(basename(file), text.replace(pattern, replacement))
}

const overlay = writeTemporary('overlay.json', JSON.stringify({ Replace: replacements }))
const { status } = spawnSync(
  'go',
  ['build', '-tags=faketime', `-overlay=${overlay}`, '-o', output, '.'],
  {
    stdio: 'inherit',
    env: { ...process.env, CGO_ENABLED: '0' },
  },
)
process.exitCode = status ?? 1

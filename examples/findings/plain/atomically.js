import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { writeFile } from 'atomically'

const [node, script, file] = process.argv
const size = 10_000

if (file === undefined) {
  const folder = mkdtempSync(join(tmpdir(), 'atomically-'))
  const path = join(folder, 'settings')
  await writeFile(path, 'good')
  // A limit on file size gives the same short write as a disk that fills.
  execFileSync('sh', ['-c', 'ulimit -f 4; exec "$@"', 'sh', node, script, path])
  console.log(`The write resolved, and the file has ${statSync(path).size} of ${size} bytes.`)
  rmSync(folder, { recursive: true })
} else {
  // A full disk sends no signal.
  process.removeAllListeners('SIGXFSZ').on('SIGXFSZ', () => {})
  await writeFile(file, 'x'.repeat(size))
}

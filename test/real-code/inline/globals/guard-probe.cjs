// Calls each function that could harm a real file from a simulated test, in a scratch folder.

const assert = require('node:assert')
const fs = require('node:fs')
const { tmpdir } = require('node:os')
const { join } = require('node:path')
const { promisify } = require('node:util')

const callback = Symbol('the place of a callback')

/** Returns the arguments of the guarded functions, by module and name. */
function listCalls(folder, descriptor) {
  const [file, other, fresh, empty] = ['file', 'other', 'fresh', 'empty'].map((name) =>
    join(folder, name),
  )
  const byPath = {
    appendFile: [file, 'x'],
    chmod: [file, 0o400],
    chown: [file, -1, -1],
    copyFile: [other, file],
    cp: [other, file],
    lchown: [file, -1, -1],
    link: [file, fresh],
    lutimes: [file, 1, 1],
    mkdir: [fresh],
    mkdtemp: [fresh],
    open: [file, 'w'],
    rename: [other, file],
    rm: [file],
    rmdir: [empty],
    symlink: [file, fresh],
    truncate: [file],
    unlink: [file],
    utimes: [file, 1, 1],
    writeFile: [file, 'x'],
  }
  const byDescriptor = {
    fchmod: [descriptor, 0o400],
    fchown: [descriptor, -1, -1],
    ftruncate: [descriptor],
    futimes: [descriptor, 1, 1],
    write: [descriptor, 'x'],
    writev: [descriptor, [Buffer.from('x')]],
  }
  const commands = { exec: [`rm "${file}"`], execFile: ['rm', [file]], spawn: ['rm', [file], {}] }
  const withTwins = (calls) =>
    Object.fromEntries(
      Object.entries(calls).flatMap(([name, args]) => [
        [name, [...args, callback]],
        [`${name}Sync`, args],
      ]),
    )
  const sqlite = process.getBuiltinModule('node:sqlite')
  return {
    fs: { ...withTwins({ ...byPath, ...byDescriptor }), createWriteStream: [file] },
    'fs/promises': byPath,
    child_process: { ...withTwins(commands), fork: [other] },
    sqlite: {
      backup: [new sqlite.DatabaseSync(':memory:'), fresh],
      DatabaseSync: [fresh],
      ...(sqlite.Database && { Database: [fresh] }),
    },
  }
}

const listNames = () =>
  Object.entries(listCalls('', 0)).map(([id, functions]) => [id, Object.keys(functions)])

function describeFolder(folder) {
  const describe = (name) => `${name} ${fs.lstatSync(join(folder, name)).ctimeMs}`
  return fs.readdirSync(folder).map(describe).join()
}

/**
 * Returns the calls that were not refused, and says if a file has changed.
 * @param forms For each form of import and each module, an object with its functions.
 */
async function listEscapes(simulated, forms) {
  const folder = fs.mkdtempSync(join(tmpdir(), 'lightcone-guards-'))
  for (const name of ['file', 'other']) fs.writeFileSync(join(folder, name), `// ${name}`)
  fs.mkdirSync(join(folder, 'empty'))
  const handle = await fs.promises.open(join(folder, 'file'), 'r+')
  const calls = listCalls(folder, handle.fd)
  const stream = fs.createWriteStream('', { fd: handle.fd, autoClose: false })
  stream.cork()
  const attempts = new Map([
    ['handle.truncate', () => handle.truncate()],
    ['buffered stream.write', () => stream.write('x')],
  ])
  for (const [form, modules] of Object.entries(forms)) {
    for (const [module, functions] of Object.entries(modules))
      for (const [name, args] of Object.entries(calls[module]))
        attempts.set(`${form} ${module}.${name}`, (done) =>
          /^[A-Z]/.test(name)
            ? new functions[name](...args)
            : functions[name](...args.map((arg) => (arg === callback ? done : arg))),
        )
    attempts.set(`${form} promisify(execFile)`, () =>
      promisify(modules.child_process.execFile)(...calls.child_process.execFileSync),
    )
  }

  const escapes = new Set(attempts.keys())
  const before = describeFolder(folder)
  const attemptAll = async () => {
    for (const [name, attempt] of attempts)
      new Promise((_, reject) => {
        const result = attempt(reject)
        result?.catch?.(reject)
        result?.on?.('error', reject)
      }).catch((error) => error?.name === 'UsageError' && escapes.delete(name))
  }
  await assert.rejects(simulated({ seed: 1, corpus: false }, attemptAll), { name: 'UsageError' })
  // Gives asynchronous work that has escaped the time to finish.
  await new Promise((resolve) => setTimeout(resolve, 200))
  if (describeFolder(folder) !== before) escapes.add('a file has changed')
  await handle.close()
  fs.rmSync(folder, { recursive: true })
  return [...escapes]
}

module.exports = { listEscapes, listNames }

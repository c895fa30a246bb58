import { spawnSync } from 'node:child_process'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { BackgroundCommand } from '../../front-ends/cli/started-command.ts'
import { writeLabAnswer, writeScenario } from './project-files.ts'

/** A process that has ended may remain as a zombie. */
const isRunning = (pid: number) =>
  /^\s*[^Z\s]/.test(
    spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout,
  )

describe('the command line with an external node', { tags: ['slow', 'posix'] }, () => {
  let project: BuiltCommand

  beforeEach(() => {
    project = new BuiltCommand()
  })

  afterEach(() => project.remove())

  it('does not grade it unless the teacher opts in', async () => {
    writeLabAnswer(project, {})
    expect(await project.run(['grade', 'student', '--course', 'course'])).toMatchObject({
      code: 1,
      out: expect.stringContaining('--allow-external'),
    })
  })

  it('grades it with --allow-external', async () => {
    writeLabAnswer(project, {})
    const args = ['grade', 'student', '--course', 'course', '--allow-external']
    expect(await project.runInNewProcess(args)).toMatchObject({ code: 0 })
  })

  it.for(['1', '2'])('asks once whether a silent program flushes, with %s jobs', async (jobs) => {
    const silent = "external([process.execPath, '--eval', 'process.stdin.resume()'])"
    project.write(
      'silent.ts',
      `import { scenario } from 'lightcone'
import { external } from 'lightcone/external'
export default scenario({ title: 'Silent', nodes: { n1: ${silent}() }, until: 1 })`,
    )
    const args = ['run', 'silent.ts', '--seeds', jobs, '--jobs', jobs, '--stall', '200ms']
    const { out, err } = await project.runInNewProcess(args)
    // The hint is due after `--stall`, long before the response times out.
    expect(err.match(/has not responded/g)).toHaveLength(1)
    expect(err).toMatch(/^lightcone: .* has not responded to its first event\. Does it flush/m)
    expect(out + err).toContain('printed no line in 2.4 s')
  })

  it('passes with a program that starts slowly, even if nobody reads that hint', async () => {
    writeScenario(project, {})
    const delayed = ['sh', '-c', 'sleep 4; exec "$0" programs/counter.mjs', process.execPath]
    project.write(
      'slow.ts',
      `import { external } from 'lightcone/external'
import { createCounting } from './counting.ts'
export default createCounting(external(${JSON.stringify(delayed)})())`,
    )
    const args = ['run', 'slow.ts', '--seeds', '1', '--jobs', '1']
    expect(await project.runInNewProcess(args, { closesStderr: true })).toMatchObject({ code: 0 })
  })

  it('leaves no process behind when it is killed', async () => {
    writeScenario(project, { flaw: 'spawns', file: 'pids.json' })
    const command = new BackgroundCommand(project, 'run ids.ts --seeds 1 --stall 100s')
    const listRunning = () => JSON.parse(project.read('pids.json').toString()).filter(isRunning)
    await expect.poll(listRunning).toHaveLength(3)
    await command.signal('SIGKILL').ended
    await expect.poll(listRunning).toEqual([])
  })
})

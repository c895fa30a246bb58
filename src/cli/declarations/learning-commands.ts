import type { Command } from 'commander'
import type { DemoCommandOptions } from '../commands/demo-command.ts'
import type { GradeCommandOptions } from '../commands/grade-command.ts'
import type { LearnCommandOptions } from '../commands/learn-command.ts'
import { ending } from './shared-options.ts'

/** Adds the commands with which one begins, learns and teaches. */
export function addLearning(program: Command): void {
  program
    .command('demo')
    .description('show in some ten seconds what this is: a bug in Raft is found, shrunk and told')
    .option('--report <file>', 'where the run is written as a page', 'lightcone-demo.html')
    .option('--no-open', 'do not open the page in a browser')
    .action(
      ending(async (options: DemoCommandOptions) => {
        const { RunWorkers } = await import('../../runner/campaign/seed-pool.ts')
        const seeds = { first: 1, last: 100 }
        const workers = new RunWorkers(undefined, seeds)
        try {
          return await (await import('../commands/demo-command.ts')).demoCommand(options, seeds, workers)
        } finally {
          await workers.end()
        }
      }),
    )

  program
    .command('new')
    .description('write a first protocol and its test into a project')
    .argument('<name>', 'such as lock')
    .action(ending(async (name: string) => (await import('../commands/new-command.ts')).newCommand(name)))

  program
    .command('learn')
    .description('learn distributed systems by breaking them: exercises that judge themselves by running')
    .argument('[exercise]', 'such as messages/a-lost-message; the next one by default')
    .option('--list', 'list the exercises, and which are done')
    .option('--fast', 'only the last exercise of each topic, for who knows much of it')
    .option('--folder <folder>', 'where your answers are; this folder, if they are here, or lightcone-course')
    .option('--course <folder>', "another course than lightcone's own")
    .option('--check', 'for who writes exercises: judge their solutions and wrong answers')
    .option('--site <folder>', 'write the whole course as a page for any browser, with or without a server')
    .action(
      ending(async (name: string | undefined, options: LearnCommandOptions) =>
        (await import('../commands/learn-command.ts')).learnCommand(name, options),
      ),
    )

  program
    .command('grade')
    .description(
      'judge the answers to exercises of a student, or of a class, each in a room without a way out',
    )
    .argument('<folder>', 'with the answers, or with a folder for each student')
    .option('--salt <secret>', 'judge with other seeds than those that everybody knows')
    .option('--course <folder>', "another course than lightcone's own")
    .option('--jobs <processes>', 'how many answers at once; one for each core by default')
    .option('--json', 'one JSON object a line for each answer')
    .action(
      ending(async (folder: string, options: GradeCommandOptions) =>
        (await import('../commands/grade-command.ts')).gradeCommand(folder, options),
      ),
    )
}

import type { Command } from 'commander'
import { lazyAction } from './shared-options.ts'

/** Registers the commands for getting started and for the course. */
export function addLearningCommands(program: Command): void {
  program
    .command('demo')
    .description('find, shrink and explain a bug in Raft, in about ten seconds')
    .option('--report <file>', 'where to write the HTML report', 'lightcone-demo.html')
    .option('--no-open', 'do not open the report in a browser')
    .action(lazyAction(() => import('../commands/demo-command.ts'), 'demoCommand'))

  program
    .command('new')
    .description('create a starter protocol and its test')
    .argument('<name>', 'such as lock')
    .option(
      '--suite <problem>',
      'start from a conformance suite: consensus, replicated-log, atomic-commit or placement',
    )
    .option('--language <name>', 'write a replicated log in python or go')
    .option('--service', 'start from an HTTP service with a real PostgreSQL')
    .action(lazyAction(() => import('../commands/new-command.ts'), 'newCommand'))

  program
    .command('play')
    .description('run a live cluster in the browser, and crash nodes or drop messages by hand')
    .argument('[scenario]', 'a file, or a name under scenarios/ (default: a gallery of protocols)')
    .option('--site <folder>', 'write static pages that work offline, instead of serving them')
    .option('--port <port>', 'local port to serve on (default: any free port)')
    .option('--no-open', 'do not open a browser')
    .action(lazyAction(() => import('../commands/play-command.ts'), 'playCommand'))

  program
    .command('learn')
    .description('learn distributed systems through automatically graded exercises')
    .argument(
      '[exercise]',
      'such as messages/a-lost-message, or a chapter such as paxos/chapter (default: the next unfinished exercise)',
    )
    .option('--list', 'list the exercises and your progress')
    .option('--fast', 'do only the last exercise of each topic')
    .option(
      '--folder <folder>',
      'folder for your answers (default: this folder if it has them, else lightcone-course)',
    )
    .option('--course <folder>', 'use this course instead of the built-in one')
    .option('--part <name>', 'grade only this part of a lab')
    .option('--salt <secret>', 'derive other seeds instead of using the public ones')
    .option('--report <file>', 'grade once, and write the run that is shown as an HTML report')
    .option('--jobs <processes>', 'sandboxes to run in parallel (default: one per core)')
    .option(
      '--check',
      'for authors: test exercises with their solutions, wrong answers and mutants, and figures with their claims',
    )
    .option(
      '--export <folder>',
      'for teachers: copy lightcone and the course, or the exercises named, without solutions',
    )
    .option(
      '--keep <texts>',
      'with --export: also keep hints (the last of each exercise), discussions, or hints,discussions',
    )
    .option('--site <folder>', 'export the course as a static website')
    .action(lazyAction(() => import('../commands/learn-command.ts'), 'learnCommand'))

  program
    .command('grade')
    .description('grade the answers of a student or a class, each in a sandbox')
    .argument('<folder>', 'a folder of answers, or one with a folder or zip file per student')
    .option('--salt <secret>', 'derive secret seeds instead of using the public ones')
    .option('--course <folder>', 'use this course instead of the built-in one')
    .option('--jobs <processes>', 'answers to grade in parallel (default: one per core)')
    .option(
      '--only <exercises>',
      'grade only these exercises and labs, separated by commas; site is all but the labs',
    )
    .option('--allow-external', 'run answers to labs in other languages, without a sandbox')
    .option('--json', 'print one JSON object per answer')
    .option('--csv <file>', 'write the points as CSV, one row per student')
    .option('--junit <file>', 'write JUnit XML')
    .option('--gradescope <file>', "write Gradescope's results.json, for one student")
    .action(lazyAction(() => import('../commands/grade-command.ts'), 'gradeCommand'))
}

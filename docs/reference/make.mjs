// Makes the reference out of the docstrings of what users import, as pages in html/. Fails for
// links that lead nowhere, and for exports without a sentence.
import { Application, LogLevel, TSConfigReader, TypeDocReader } from 'typedoc'

const app = await Application.bootstrap({}, [new TSConfigReader(), new TypeDocReader()])
const project = await app.convert()
if (project === undefined) process.exit(1)
app.validate(project)
for (const module of project.children ?? [])
  for (const reflection of module.children ?? [])
    if (
      !reflection.isReference() &&
      ![reflection, ...(reflection.signatures ?? [])].some((one) => one.hasComment())
    )
      app.logger.error(`${reflection.getFullName()} has no sentence that says what it is.`)
if (app.logger.hasErrors() || app.logger.hasWarnings()) process.exit(1)
await app.generateOutputs(project)
app.logger.log('The reference is in docs/reference/html.', LogLevel.Info)

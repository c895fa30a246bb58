// Only loads the modules: the rest of its start is mostly the database's work.
import 'unleash-server'

process.exit(0)

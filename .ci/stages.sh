# Runs the stages of .ci/run. A stage is a function, with its arguments, that calls `step` for each
# command and writes vitest's JSON reports to the folder $reports. The function `prepare` runs once,
# before the first stage that is not skipped.

# Runs a command. If it fails, so does the stage, but the later steps still run.
step() {
  local start=$SECONDS
  echo "== $*"
  "$@" || failed_steps+=("${*:1:3}")
  echo "== $((SECONDS - start)) s"
}

# Prints the numbers of passed and failed tests in $reports.
count_tests() {
  node --eval '
    const [folder] = process.argv.slice(1)
    const reports = fs.readdirSync(folder).map((name) => JSON.parse(fs.readFileSync(`${folder}/${name}`, "utf8")))
    const sum = (count) => reports.reduce((all, report) => all + count(report), 0)
    const failsOutsideTests = (file) =>
      file.status === "failed" && file.assertionResults.every((test) => test.status !== "failed")
    const passed = sum((report) => report.numPassedTests)
    const failed = sum((report) => report.numFailedTests + report.testResults.filter(failsOutsideTests).length)
    console.log(`${passed} ${failed}`)
  ' "$reports"
}

# Prints the first ten failed tests in $reports, since a shortened log may have only the summary.
list_failed_tests() {
  node --eval '
    const [folder] = process.argv.slice(1)
    const reports = fs.readdirSync(folder).map((name) => JSON.parse(fs.readFileSync(`${folder}/${name}`, "utf8")))
    const lines = reports.flatMap((report) => report.testResults).flatMap((file) =>
      file.assertionResults.filter((test) => test.status === "failed").map((test) =>
        `\n  ${path.relative(".", file.name)} > ${test.fullName}: ${test.failureMessages[0]?.split("\n")[0]}`))
    console.log(lines.slice(0, 10).join(""))
  ' "$reports"
}

# Prints the path of the file that records a pass of a stage on the present files, including those
# that are not committed, with this Node and these settings. Fails under CI and outside a repository.
locate_record() {
  local folder tree key
  local -x GIT_INDEX_FILE=$scratch/index
  [[ -z ${CI:-} ]] && folder=$(git rev-parse --git-path passed-stages 2>/dev/null) || return
  git read-tree HEAD && git add --all && tree=$(git write-tree) || return
  key=$({
    echo "$1 $tree $(node --version)"
    env | sed -En '/^(LIGHTCONE_|NODE_OPTIONS=|TZ=)/p' | sort
  } | git hash-object --stdin)
  echo "$folder/$key"
}

run_stage() {
  local stage=$1 record passed=0 failed=0 result
  record=$(locate_record "$stage") || record=
  if [[ -f $record ]]; then
    read -r passed <"$record"
    result="skipped, because it has passed on the same files and Node version ($passed tests); set CI=1 to repeat it"
    echo "== $stage: $result"
  else
    if ! $is_prepared; then prepare; fi
    is_prepared=true
    local start=$SECONDS failed_steps=() reports
    reports=$(mktemp -d "$scratch/reports.XXXXXX")
    $stage
    read -r passed failed < <(count_tests) || failed_steps+=('reading the reports')
    if ((failed > 0 && ${#failed_steps[@]} == 0)); then failed_steps+=('its tests'); fi
    if ((${#failed_steps[@]} > 0)); then
      status=1
      result="FAILED in $((SECONDS - start)) s, at $(printf "'%s' " "${failed_steps[@]}")($((failed)) of $((passed + failed)) tests)"
      result+=$(list_failed_tests) || true
    else
      result="passed in $((SECONDS - start)) s ($passed tests)"
      # If a file has changed meanwhile, no one version has passed.
      if [[ -n $record && $record == "$(locate_record "$stage")" ]]; then
        mkdir -p "$(dirname "$record")"
        echo "$passed" >"$record"
      fi
    fi
  fi
  results+=("$stage: $result")
  passed_total=$((passed_total + passed))
  failed_total=$((failed_total + failed))
}

print_results() {
  rm -rf "$scratch"
  for stage in "${all_stages[@]:${#results[@]}}"; do results+=("$stage: NOT FINISHED"); done
  printf '%s\n' '' "${results[@]}" "$passed_total passed, $failed_total failed"
}

run_stages() {
  all_stages=("$@")
  scratch=$(mktemp -d) results=() passed_total=0 failed_total=0 is_prepared=false status=0
  trap print_results EXIT
  trap 'exit 130' INT
  for stage in "$@"; do run_stage "$stage"; done
  return $status
}

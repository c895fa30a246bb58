<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lightcone" tests="1" failures="0" errors="1" time="0.000">
  <testsuite name="lightcone" tests="1" failures="0" errors="1" time="0.000">
    <testcase classname="lightcone" name="lightcone" time="0.000">
      <error message="Error: overdraft" type="undecided">Error: overdraft</error>
    </testcase>
  </testsuite>
</testsuites>

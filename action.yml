# A GitHub Action. Copy this file and dist/lockstep.mjs into one folder of your repository, and name
# that folder in `uses`. docs/ci.md of Lockstep has a whole workflow.
name: Lockstep
description: Check the traces of a Raft, or fuzz it through an adapter, as a node for Maelstrom, or as an MIT lab solution.

inputs:
  traces:
    description: The folders or files with traces, one on each line. Ignored if exec, maelstrom or labrpc is given.
    default: traces
  mapping:
    description: The file that says what the names in your traces mean. lockstep check --write-mapping proposes one.
    default: ""
  expect:
    description: The file that lists the expected failures of the traces. A red run prints the lines for it.
    default: ""
  late-start:
    description: Whether the cluster may have run before the first line of the traces.
    default: "false"
  exec:
    description: The command that starts your adapter. With it, the action fuzzes your Raft.
    default: ""
  maelstrom:
    description: The command that starts your node for Maelstrom. With it, the action fuzzes that node.
    default: ""
  labrpc:
    description: The folder of your MIT lab solution. With it, the action fuzzes that Raft. The job needs Go.
    default: ""
  options:
    description: More options of lockstep check or lockstep fuzz, with blanks between them.
    default: ""
  minimise:
    description: Whether to keep a short form of each trace that fails.
    default: "true"
  working-directory:
    description: The folder in which Lockstep runs.
    default: .
  reports:
    description: The folder for the reports.
    default: lockstep-reports
  artifact:
    description: The name of the artifact that keeps the reports and the traces of a failure. A name that is taken gets a suffix. Empty for none.
    default: lockstep-${{ github.job }}-${{ strategy.job-index }}

outputs:
  exit-code:
    description: 0 if it passed or each cause is accepted, 1 for FAILED or UNCERTIFIED, 2 for bad input, 3 if the machine lacks something.
    value: ${{ steps.check.outputs.exit-code }}
  reports:
    description: The absolute path of the folder with the reports.
    value: ${{ steps.check.outputs.reports }}

runs:
  using: composite
  steps:
    - id: check
      name: Run Lockstep
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      # Inputs come as variables, so that no input becomes a part of the script.
      env:
        LOCKSTEP_TRACES: ${{ inputs.traces }}
        LOCKSTEP_MAPPING: ${{ inputs.mapping }}
        LOCKSTEP_EXPECT: ${{ inputs.expect }}
        LOCKSTEP_LATE_START: ${{ inputs.late-start }}
        LOCKSTEP_EXEC: ${{ inputs.exec }}
        LOCKSTEP_MAELSTROM: ${{ inputs.maelstrom }}
        LOCKSTEP_LABRPC: ${{ inputs.labrpc }}
        LOCKSTEP_OPTIONS: ${{ inputs.options }}
        LOCKSTEP_MINIMISE: ${{ inputs.minimise }}
        LOCKSTEP_REPORTS: ${{ inputs.reports }}
        LOCKSTEP_ARTIFACT: ${{ inputs.artifact }}
      run: |
        program=$GITHUB_ACTION_PATH/lockstep.mjs
        if [ ! -f "$program" ]; then
          # The action is then in Lockstep's package, or in a clone that may need its build.
          program=$GITHUB_ACTION_PATH/dist/lockstep.mjs
          build=$GITHUB_ACTION_PATH/tools/build/build.mjs
          if [ ! -f "$program" ] && [ -f "$build" ]; then node "$build"; fi
        fi
        if [ ! -f "$program" ]; then
          echo "::error title=Lockstep::Copy lockstep.mjs into the folder of action.yml."
          exit 3
        fi

        code=0
        node "$program" --github-action || code=$?
        echo "exit-code=$code" >> "$GITHUB_OUTPUT"
        exit "$code"

    - id: keep
      name: Keep the reports of a failure
      if: ${{ failure() && steps.check.outputs.reports != '' && steps.check.outputs.artifact != '' }}
      continue-on-error: true
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: ${{ steps.check.outputs.artifact }}
        path: ${{ steps.check.outputs.reports }}

    # Another job may have taken the name, as when a matrix calls a reusable workflow.
    - name: Keep them under another name
      if: ${{ failure() && steps.keep.outcome == 'failure' }}
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: ${{ steps.check.outputs.spare-artifact }}
        path: ${{ steps.check.outputs.reports }}

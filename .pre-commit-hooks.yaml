# A hook for pre-commit (pre-commit.com). docs/review/ci.md has an example. Unless the same version of the program is
# installed, the hook downloads it, or builds it outside of releases.
- id: consulgen-check
  name: check the Consul inventories and their bundles
  description: For other inventories than inventory.yml and those below inventories/, name them in args.
  entry: packaging/ci/hook check --quiet
  language: script
  pass_filenames: false
  # An inventory can include any file of the repository, so no pattern finds all changes.
  always_run: true

# Hooks for pre-commit (pre-commit.com). docs/ci.md has an example. `packaging/ci/consulgen` downloads the program, or
# builds it outside of releases. Only one process may do that.
- id: consulgen-lint
  name: check Consul inventories
  description: Checks each changed file as its own inventory. For a directory, set pass_filenames to false.
  entry: packaging/ci/consulgen lint --quiet
  language: script
  files: ^inventories/[^/]+\.ya?ml$
  require_serial: true
- id: consulgen-build
  name: check that the Consul bundle is up to date
  description: Set args to the inventories.
  entry: packaging/ci/consulgen build --check --quiet
  language: script
  pass_filenames: false
  files: ^(inventories|output)/
  require_serial: true

# A hook for pre-commit (pre-commit.com). docs/ci.md has an example. `packaging/ci/consulgen` downloads the program, or
# builds it outside of releases.
- id: consulgen-check
  name: check the Consul inventories and their bundles
  description: For other inventories than inventory.yml and inventories/*.yml, set args and files.
  entry: packaging/ci/consulgen check --quiet
  language: script
  pass_filenames: false
  files: ^(inventory\.yml$|inventories/|output/|secrets/)

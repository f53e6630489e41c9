# A job for GitLab. It checks Consul inventories and their bundles, and writes a comment that shows what a merge request
# does to the running clusters. docs/ci.md explains how to include it.
consulgen:
  image: $CONSULGEN_IMAGE
  variables:
    # To build ConsulGen from source, use an image with the .NET 10 SDK.
    CONSULGEN_IMAGE: mcr.microsoft.com/dotnet/sdk:10.0
    CONSULGEN_SOURCE: ''
    CONSULGEN_REVISION: main
    # In a monorepo, the directory in which you run ConsulGen. The other paths start there.
    WORKING_DIRECTORY: ''
    INVENTORIES: inventories/*.yml
    BUNDLES: output
    # With warning, the plan also fails for a warning, and for a change that it can't check.
    FAIL_ON: error
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  # Merge requests and the default branch have separate caches. GitLab enforces that if the branch is protected.
  cache:
    key: consulgen-$CI_PIPELINE_SOURCE-$CI_COMMIT_REF_PROTECTED
    paths: [.consulgen-cache]
    unprotect: false
    when: always
  before_script:
    - type curl git jq >/dev/null 2>&1 || { apt-get update -qq && apt-get install -qq -y ca-certificates curl git jq; }
    - git clone --quiet --depth 1 --branch "$CONSULGEN_REVISION" "$CONSULGEN_SOURCE" /tmp/consulgen
    - |
      # GitLab caches only files in the checkout, where a merge request could commit a program.
      committed=$(git ls-files -- .consulgen-cache)
      if [ -n "$committed" ]; then
        echo 'Remove .consulgen-cache from Git. This job would run the program in it.' >&2
        rm -rf -- .consulgen-cache # GitLab would save it for the next job.
        exit 1
      fi
      installed=$(CONSULGEN_CACHE="$PWD/.consulgen-cache" /tmp/consulgen/packaging/ci/install-consulgen) || exit
      export PATH="$PATH:$installed"
      # Programs of other sources would make the cache grow with each update.
      find .consulgen-cache -mindepth 1 -maxdepth 1 ! -name "${installed##*/}" -exec rm -rf -- {} +
    - consulgen --version
  script:
    - |
      failed=0
      # GitLab needs the paths of findings from the root of the repository.
      paths=$(set -f && for pattern in $INVENTORIES; do echo "${WORKING_DIRECTORY:+$WORKING_DIRECTORY/}$pattern"; done)
      consulgen lint --format gitlab --quiet $paths >consulgen.json || failed=1
      findings=$(cat consulgen.json)
      cd "./${WORKING_DIRECTORY:-}" || exit
      # This shows the findings in the job's log.
      [ "$findings" = '[]' ] || consulgen lint $INVENTORIES || failed=1
      consulgen build --check -o "$BUNDLES" $INVENTORIES || failed=1
      if [ -n "${CI_MERGE_REQUEST_IID:-}" ]; then
        git fetch --quiet --depth 1 origin "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
        echo '**What this change does to Consul**' >plan.md
        (set -f && consulgen plan --format markdown --base "$CI_MERGE_REQUEST_DIFF_BASE_SHA" \
          --today "$(date -u +%F)" --fail-on "$FAIL_ON" -o "$BUNDLES" -- $INVENTORIES) >>plan.md || failed=1
        cat plan.md
      fi
    - |
      if [ -n "${CI_MERGE_REQUEST_IID:-}" ] && [ -n "${CONSULGEN_TOKEN:-}" ]; then
        notes="$CI_API_V4_URL/projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes"
        # Everyone on the machine can read arguments, but not standard input.
        call() {
          printf 'header = "PRIVATE-TOKEN: %s"\n' "$CONSULGEN_TOKEN" | curl --silent --show-error --fail --config - "$@"
        }
        note=$(call "$notes?sort=asc&per_page=100" |
          jq -r '[.[] | select(.body | startswith("**What this change does to Consul**")) | .id][0] // empty')
        if [ -n "$note" ]; then call -X PUT --data-urlencode body@plan.md -o /dev/null "$notes/$note"
        elif [ "$(wc -l <plan.md)" -gt 1 ]; then call -X POST --data-urlencode body@plan.md -o /dev/null "$notes"; fi
      fi
    - exit "$failed"
  artifacts:
    when: always
    reports:
      codequality: consulgen.json

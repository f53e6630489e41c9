# A job for GitLab. It runs `consulgen check`, and writes a comment that shows what a merge request does to the running
# clusters. docs/review/ci.md explains how to include it.

# A merge request gets one pipeline, with this job and all jobs that have no rules. Otherwise, those would run in a
# second pipeline for its branch, and the merge check would see only one of the two.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_OPEN_MERGE_REQUESTS && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
      when: never
    - when: always

consulgen:
  image: $CONSULGEN_IMAGE
  # It waits for no other job, and takes none of the commands that a project has for all of its jobs.
  needs: []
  before_script: []
  after_script: []
  services: []
  variables:
    # To build ConsulGen from source, use an image with the .NET 11 SDK.
    CONSULGEN_IMAGE: mcr.microsoft.com/dotnet/sdk:11.0
    # The URL of your copy of ConsulGen, and a tag, a branch or a whole commit hash in it.
    CONSULGEN_SOURCE: ''
    CONSULGEN_REVISION: ''
    # The name or path of a program on the runner. The job then builds and downloads none.
    CONSULGEN_PROGRAM: ''
    # In a monorepo, the directory in which you run ConsulGen. The other paths start there.
    WORKING_DIRECTORY: ''
    # Files, directories or patterns, with spaces between them. By default, the same as for consulgen check.
    INVENTORIES: ''
    # Leave it empty if you don't commit the bundles.
    BUNDLES: output
    PROFILE: default
    # With warning, the verdicts "Warning" and "Not checked" fail too.
    FAIL_ON: error
  rules:
    - if: $CI_MERGE_REQUEST_IID
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  # Merge requests and the default branch have separate caches. GitLab enforces that if the branch is protected.
  cache:
    key: consulgen-$CI_PIPELINE_SOURCE-$CI_COMMIT_REF_PROTECTED
    paths: [.consulgen-cache]
    unprotect: false
    when: always
  # An included file comes without the scripts beside it, so these lines fetch them.
  script:
    - |
      rm -rf consulgen.json # A merge request could commit a link in the place of the report.
      type curl git jq >/dev/null 2>&1 || { apt-get update -qq && apt-get install -qq -y ca-certificates curl git jq; }
      (
        clone=$(mktemp -d)
        trap 'rm -rf "$clone"' EXIT
        git init --quiet "$clone"
        # Only this GitLab gets the job's token.
        login="!f() { echo username=gitlab-ci-token; echo \"password=\$CI_JOB_TOKEN\"; }; f"
        git -C "$clone" -c "credential.$CI_SERVER_URL.helper=" -c "credential.$CI_SERVER_URL.helper=$login" \
          fetch --quiet --depth 1 -- "${CONSULGEN_SOURCE:?}" "${CONSULGEN_REVISION:?}"
        git -C "$clone" checkout --quiet FETCH_HEAD
        "$clone/packaging/ci/gitlab-job"
      )
  artifacts:
    when: always
    reports:
      codequality: consulgen.json

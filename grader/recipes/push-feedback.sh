#!/usr/bin/env bash
# Pushes each report to a branch of the student's repository, and changes no other branch:
#   push-feedback.sh FEEDBACK CLASS [BRANCH]
# The report replaces all files of BRANCH, which is 'report' by default. So give each lab or week its own, such as report-raft-b.
# Don't use the branch 'feedback': Classroom 50 and GitHub Classroom create it for their pull requests.
# FEEDBACK is the folder that 'labs batch --feedback' wrote, CLASS the folder with the clones that were graded.
# If a report can't be pushed, the script goes on with the others, and ends with the status 1.
set -euo pipefail
feedback=$(realpath "$1") class=$(realpath "$2") branch=${3:-report}
git check-ref-format "refs/heads/$branch" || { echo "'$branch' is not a valid branch name; choose one such as report-raft-b" >&2; exit 2; }
index=$(mktemp -d)
trap 'rm -rf "$index"' EXIT
status=0
for report in "$feedback"/*/; do
  name=$(basename "$report")
  [[ -d $class/$name/.git ]] || { echo "$name: $class has no clone of this name" >&2; status=1; continue; }
  cd "$report"
  # A separate index and work tree leave the clone's files and branches unchanged. Hooks are off, because they could be the student's.
  git=(env "GIT_INDEX_FILE=$index/$name" git -c core.hooksPath=/dev/null "--git-dir=$class/$name/.git" "--work-tree=$report")
  "${git[@]}" add --all --force .
  tree=$("${git[@]}" write-tree)
  parent=()
  if "${git[@]}" fetch --quiet origin "$branch" 2> /dev/null; then
    [[ $("${git[@]}" rev-parse 'FETCH_HEAD^{tree}') != "$tree" ]] || { echo "$name: nothing new"; continue; }
    parent=(-p FETCH_HEAD)
  fi
  # Bash 3.2, which macOS has, treats an empty array as an unset variable.
  commit=$("${git[@]}" commit-tree "$tree" ${parent[@]+"${parent[@]}"} -m 'Add the report on the lab')
  # A repository may have been deleted or archived.
  "${git[@]}" push --quiet origin "$commit:refs/heads/$branch" || { echo "$name: not pushed; git says why" >&2; status=1; continue; }
  echo "$name: pushed"
done
exit "$status"

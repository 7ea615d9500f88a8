#!/usr/bin/env bash
# Grades a class as an array of Slurm tasks: slurm.sh LAB CLASS OUT SHARES [OPTIONS of labs batch].
# It runs the installed tool 'labs'. For a course with changed labs, set LABS to the file 'lab' of its handout.
# CLASS, OUT and the tool must be on a disk that all nodes can access, and the nodes need .NET 10.
set -euo pipefail
if [[ $# -lt 4 ]]; then
  echo "usage: $0 LAB CLASS OUT SHARES [--trials N ...]" >&2
  exit 2
fi

lab=$1 class=$(realpath "$2") out=$(realpath -m "$3") shares=$4
shift 4
if ! labs=$(command -v "${LABS:-labs}"); then
  echo "$0: ${LABS:-labs} is not a program; install Labs.Tool, or set LABS to the file 'lab' of a handout" >&2
  exit 2
fi
labs=$(realpath -s "$labs")
# A handout installs its tool on the first call. This also finds a misspelled lab before any job waits in the queue.
"$labs" list "$lab" > /dev/null
logs=$out-logs
mkdir -p "$logs"
# In the name of a log, Slurm replaces what follows a percent sign. After a backslash it replaces nothing, so all shares append to one log.
pattern=${logs//%/%%}
[[ $logs != *\\* ]] || pattern=${logs//\\/\\\\}
# Slurm runs the command with /bin/sh, which doesn't know all the forms in which Bash quotes a word.
command=
quote="'\\''"
for word in "$labs" batch "$lab" "$class" --out "$out" --resume --jobs 1 "$@"; do command+="'${word//\'/"$quote"}' "; done

# Status 1 means that points were lost, which is not an error.
array=$(sbatch --parsable --job-name="labs-$lab" --array="1-$shares" --cpus-per-task=1 --output="$pattern/share-%a.txt" \
  --open-mode=append --wrap "$command --shard \$SLURM_ARRAY_TASK_ID/$shares || [ \$? -eq 1 ]")
# If Slurm has several clusters, it prints ID;CLUSTER.
array=${array%%;*}
last=$(sbatch --parsable --job-name="labs-$lab-overview" --dependency="afterany:$array" --output="$pattern/overview.txt" \
  --wrap "$command || [ \$? -eq 1 ]")
echo "$shares shares are job $array, the overview is job ${last%%;*}; see $logs"

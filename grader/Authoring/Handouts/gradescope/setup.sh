#!/usr/bin/env bash
# Gradescope runs this once, when it builds the image. It installs the .NET SDK 10, and the grader.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
export DOTNET_NOLOGO=true DOTNET_CLI_TELEMETRY_OPTOUT=true

if ! command -v dotnet > /dev/null; then
  apt-get update
  apt-get install -y --no-install-recommends ca-certificates curl libicu-dev
  curl -fsSL https://dot.net/v1/dotnet-install.sh -o /tmp/dotnet-install.sh
  bash /tmp/dotnet-install.sh --channel 10.0 --install-dir /usr/share/dotnet
  ln -sf /usr/share/dotnet/dotnet /usr/bin/dotnet
fi

sh ./lab --version
if [[ -f INCOMPLETE.txt ]]; then cat INCOMPLETE.txt; fi

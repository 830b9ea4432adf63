#!/bin/bash
# Installs the toolchains of the generated clients. Debian has no .NET, so that one comes from
# conda-forge, into DIRECTORY.
set -euo pipefail

tools=$(realpath -m "${1:?usage: tests/clients/tools.sh DIRECTORY}")
conda=('dotnet-sdk=10.0.100' 'dotnet-aspnetcore=10.0.0') # NSwag needs ASP.NET

"$(dirname "$0")/../../cluster-config/tools/deps.sh" run clients
[ "$(cat "$tools/installed" 2>/dev/null)" != "${conda[*]}" ] || exit 0
if ! command -v micromamba >/dev/null; then
    echo "clients-test: micromamba is missing. Put it on the PATH: it installs .NET from conda-forge" >&2
    exit 1
fi

echo "clients-test: installing .NET in $tools"
rm -rf "${tools:?}/conda"
micromamba create -qy -p "$tools/conda" --override-channels -c conda-forge "${conda[@]}"
echo "${conda[*]}" >"$tools/installed"

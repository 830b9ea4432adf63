#!/bin/bash
# Installs the toolchains of the generated clients. Debian has no .NET, so that one comes from
# conda-forge, into DIRECTORY.
set -euo pipefail

tools=$(realpath -m "${1:?usage: tests/clients/tools.sh DIRECTORY}")
# NSwag needs ASP.NET. Each package requires its own version of the runtime, so each gets a directory.
conda=('dotnet-sdk=10.0.401' 'dotnet-aspnetcore=10.0.0')

"$(dirname "$0")/../../cluster-config/tools/deps.sh" run clients
[ "$(cat "$tools/installed" 2>/dev/null)" != "${conda[*]}" ] || exit 0
if ! command -v micromamba >/dev/null; then
    echo "clients-test: micromamba is missing. Put it on the PATH: it installs .NET from conda-forge" >&2
    exit 1
fi

echo "clients-test: installing .NET in $tools"
rm -rf "${tools:?}/conda"
for package in "${conda[@]}"; do
    micromamba create -qy -p "$tools/conda/${package%=*}" --override-channels -c conda-forge "$package"
done
echo "${conda[*]}" >"$tools/installed"

# Shared by the scripts that use the packages as other people's programs do. InstallationTests runs them in an empty folder,
# with the installed tool on the PATH. The first argument is the packages' version.
set -euo pipefail
version="$1"
export DOTNET_NOLOGO=1 NuGetAudit=false RunAnalyzers=false

stop_all() {
  local started
  started="$(jobs -p)"
  [[ -z "$started" ]] || kill $started 2>/dev/null || true
  wait
}

finish() {
  local code=$?
  stop_all
  (( code == 0 )) || tail -n 8 ./*.log | cut -c 1-400
}
trap finish EXIT

# project NAME SDK XML: writes a project whose only source is the standard input. JSON's default reflection is off.
project() {
  mkdir -p "$1"
  cat >"$1/Code.cs"
  cat >"$1/$1.csproj" <<END
<Project Sdk="$2">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <JsonSerializerIsReflectionEnabledByDefault>false</JsonSerializerIsReflectionEnabledByDefault>
  </PropertyGroup>
  $3
</Project>
END
}

# table SITE SEED: writes SITE.csv. Its numbers, dates and names are those that cultures format, parse or sort differently.
table() {
  LC_ALL=C awk -v seed="$2" 'BEGIN {
    split("0.5 1.5 -2.25", doses); split("Zürich Örebro aarau ISTANBUL", cities); state = seed
    print "dose,INDEX,city,seen,died"
    for (row = 0; row < 200; row++) {
      for (draw = 1; draw <= 4; draw++) { state = state * 16807 % 2147483647; u[draw] = state / 2147483647 }
      dose = doses[1 + int(3 * u[1])]; value = 20 * u[2] - 10
      died = u[4] < 1 / (1 + exp(-value / 5 - dose / 3)) ? "yes" : "no"
      printf "%s,%.2f,%s,2025-03-%02d,%s\n", dose, value, cities[1 + int(4 * u[3])], 1 + state % 28, died
    } }' >"$1.csv"
}

# require_trainer: installs libtorch unless an earlier test has. The tests of two manual pages always run the installer.
require_trainer() { [[ -f "$FEDACTORS_TRAINER_HOME/FedActors.Torch.dll" ]] || fedactors install-trainer >trainer.log 2>&1; }

# await_sites KIT COUNT: waits until that many sites are connected.
await_sites() {
  local last=$((SECONDS + 400))
  until fedactors status --json --kit "$1" 2>/dev/null | tr -d ' \n' | grep "\"knownSites\":$2" | grep -qv '"offlineSites":\["'; do
    (( SECONDS < last )) || { echo "The sites did not connect."; return 1; }
    sleep 2
  done
}

# expect TEXT FILE: fails unless the file contains the text.
expect() { grep -qF -- "$1" "$2" || { echo "$2 lacks '$1':"; cat "$2"; return 1; }; }

# Builds projects whose sources have changed. The launcher and the test runner set $root and then source this file.
stamps="$root/artifacts/stamps"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false
# Do not leave build servers running after the command exits.
export MSBUILDDISABLENODEREUSE=1 DOTNET_CLI_USE_MSBUILD_SERVER=0 UseSharedCompilation=false

fail() { printf 'fedactors: error: %s\n' "$1" >&2; exit "${2:-2}"; }

# require_dotnet: sets $sdk to the version of the .NET SDK.
require_dotnet() {
  command -v dotnet >/dev/null 2>&1 ||
    fail "dotnet was not found. Install the .NET SDK 10 (https://dot.net/download) and put it on the PATH."
  sdk="$(cd "$root" && dotnet --version 2>/dev/null)" || sdk=""
  [[ "${sdk%%.*}" =~ ^[0-9]+$ && "${sdk%%.*}" -ge 10 ]] ||
    fail "the .NET SDK 10 is required (global.json); found: $(dotnet --list-sdks 2>/dev/null | tr '\n' ';' | sed 's/ \[[^]]*\]//g'). Install it from https://dot.net/download."
}

# is_stale STAMP: whether a source file is newer than the stamp. Most samples are excluded because they write to their folders.
is_stale() {
  [[ -f "$1" ]] || return 0
  [[ -n "$(find "$root/src" "$root/python/fedactors" "$root/python/Python.props" "$root/python/single_file.py" "$root/tests" "$root/bench" "$root/samples/RowsByHospital" "$root/samples/Grafana" "$root/packages" "$root/hocon" "$root"/*.props "$root"/*.targets "$root"/*.sln "$root/global.json" "$root/BannedSymbols.txt" \
      "$root/.editorconfig" \( -name bin -o -name obj -o -name __pycache__ \) -prune -o -newer "$1" \( -type f -o -type d \) -print -quit 2>/dev/null)" ]]
}

# is_precompiled: whether a build has precompiled this tree, or has tried to. Later builds must then precompile too, because they
# would otherwise replace programs whose stamps say that they are precompiled.
is_precompiled() { [[ -d "$root/artifacts/ready" || -f "$stamps/cli" ]]; }

# tune_runtime: saves processor time in the build, the tests and the hundreds of short-lived processes that they start.
tune_runtime() {
  # Optimise a method after 1,024 calls instead of 30, and without profiling it first.
  export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x400
  # Compiling at run time is a tenth faster if code pages need not be mapped twice.
  export DOTNET_EnableWriteXorExecute=0
  # The compilers would otherwise keep a heap and a collector thread for each core.
  export DOTNET_gcServer=0
  # Idle threads sleep instead of spinning, because other tests need the cores.
  export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 OMP_WAIT_POLICY=PASSIVE
}

# compile PROJECT [OPTION...]: builds with one compiler server for all projects, which halves the time, and then stops the server.
compile() (
  server="fedactors-$$"
  tune_runtime
  # The compilers use less processor time if they collect garbage only every 256 MB. The number is hexadecimal.
  export DOTNET_gcConcurrent=0 DOTNET_GCgen0size=10000000
  # With -graph, a project starts on any free core as soon as its references are built.
  dotnet build -c Release "$@" -graph -p:RestoreLockedMode=true -p:UseSharedCompilation=true "-p:SharedCompilationId=$server" \
    -nodeReuse:false -v minimal -tl:off -clp:NoSummary
  code=$?
  dotnet "$(dotnet --list-sdks | sed -n "s|^$sdk \[\(.*\)\]\$|\1|p")/$sdk/Roslyn/bincore/VBCSCompiler.dll" "-pipename:$server" -shutdown >/dev/null 2>&1
  exit "$code"
)

# count_projects PROJECT: prints the number of projects that building a project, solution or solution filter compiles.
count_projects() {
  if [[ "$1" == *.sln ]]; then grep -c '\.csproj"' "$1"; return; fi
  local names before="" name
  if [[ "$1" == *.slnf ]]; then names="$(sed -nE 's|.*/([^/"]+)\.csproj".*|\1|p' "$1")"; else names="$(basename "$1" .csproj)"; fi
  while [[ "$names" != "$before" ]]; do
    before="$names"
    names="$({
      printf '%s\n' "$before"
      for name in $before; do sed -nE 's|.*<ProjectReference Include=".*/([^/"]+)\.csproj".*|\1|p' "$root"/{*,src/*}/"$name/$name.csproj" 2>/dev/null; done
    } | sort -u)"
  done
  wc -l <<<"$names"
}

# follow PROJECT LOG: logs a build's output and shows its progress: continuously on a terminal, otherwise every 30 seconds.
follow() {
  local total line count=0 said=$SECONDS
  total="$(count_projects "$1")"
  while IFS= read -r line; do
    printf '%s\n' "$line" >>"$2"
    [[ "$line" == "  "*" -> "* ]] || continue
    (( count += 1 ))
    if [[ -t 2 ]]; then printf '\033[2K\rfedactors: building %s: %d of %d projects ...' "$(basename "$1")" "$count" "$total" >&2
    elif (( SECONDS - said >= 30 )); then said=$SECONDS; printf 'fedactors: %d of %d projects are built\n' "$count" "$total" >&2; fi
  done
}

# lacks_precompiler LOG: whether the build failed because it could not download the optional ReadyToRun compiler.
lacks_precompiler() {
  grep -q 'error NU.*Crossgen2' "$1" || return 1
  printf 'fedactors: the ReadyToRun compiler could not be downloaded; programs will start a little more slowly.\n' >&2
}

# build STAMP PROJECT: builds the project if a source file is newer than the stamp. Prints the compiler's output only on failure.
build() {
  local stamp="$stamps/$1" project="$root/$2" log begun options=()
  local documentation="$root/artifacts/obj/FedActors.Kernel/release/FedActors.Kernel.xml"
  is_stale "$stamp" || return 0
  require_dotnet
  mkdir -p "$stamps"
  # Serialise the builds of commands that start together. Without flock, as on macOS, the user must wait for the first build.
  if command -v flock >/dev/null 2>&1; then
    exec 8>"$stamps/lock"
    flock -n 8 || { printf 'fedactors: waiting for the build that another command has started\n' >&2; flock 8; }
    is_stale "$stamp" || { exec 8>&-; return 0; }
  fi
  # Checks slow the build down. The default tests skip the analyzers, and a first build also skips the analysis of null values.
  case "$1" in
    solution|all-*) ;;
    *) [[ -f "$stamp" ]] || options=(-p:RunAnalyzers=false -p:Features=run-nullable-analysis=never) ;;
  esac
  [[ "$1" != quick-* || ! -f "$stamp" ]] || options=(-p:RunAnalyzers=false)
  # Only later builds and packages need XML documentation. Once it exists, omitting it would recompile.
  if [[ "$1" =~ ^(cli|demo|bench|quick-.*)$ && ${#options[@]} != 0 && ! -f "$documentation" ]]; then
    options+=(-p:GenerateDocumentationFile=false)
  fi
  # Decided under the lock, because the build that this one has waited for may have precompiled.
  if [[ "$1" =~ ^(demo$|quick-) ]] && ! is_precompiled; then options+=(-p:Precompile=false); fi
  begun="$(mktemp "$stamps/$1.XXXXXX")"
  log="$(mktemp)"
  if [[ "$1" == cli && -f "$stamps/demo" ]] && ! is_precompiled; then
    printf 'fedactors: precompiling the programs, so that they start faster; this happens once and takes a minute or two\n' >&2
  elif [[ -t 2 ]]; then printf 'fedactors: building %s ...\r' "$(basename "$2")" >&2
  elif [[ ! -f "$stamp" ]]; then printf 'fedactors: building %s; the first build takes a few minutes\n' "$(basename "$2")" >&2; fi
  if ! compile "$project" ${options[@]+"${options[@]}"} 2>&1 | follow "$project" "$log" &&
    ! { lacks_precompiler "$log" && : >"$log" && Precompile=false compile "$project" ${options[@]+"${options[@]}"} 2>&1 | follow "$project" "$log"; }; then
    sort -u "$log" | grep -E 'error|warning' | sed "s|$root/||g; s| \[[^]]*\]$||" >&2 || cat "$log" >&2
    rm -f "$log" "$begun"
    fail "the build of $(basename "$2") failed." 1
  fi
  [[ -t 2 ]] && printf '\033[2K\r' >&2
  rm -f "$log"
  # The stamp dates from before the build, so files that changed during the build are built next time.
  mv "$begun" "$stamp"
  # Release the lock, so that the command does not block other builds while it runs.
  exec 8>&-
}

using System.Diagnostics;
using FedActors.Cli.Arguments;
using FedActors.Cli.Commands;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Tests the launcher script with a fake dotnet, so that no test builds the tree that it runs in.</summary>
public sealed class LauncherTests : IDisposable
{
    private const string StandIn = """
        #!/usr/bin/env bash
        case "$1" in
          --version) echo 10.0.100 ;;
          restore) : ;;
          build)
            if [[ "$*" == *Precompile=false* ]]; then echo false; else echo true; fi >> "$(dirname "$0")/precompiles"
            echo begins >> "$(dirname "$0")/builds"; sleep 0.3; echo ends >> "$(dirname "$0")/builds" ;;
          *) echo "${*:6}" >> "$(dirname "$1")/filters"; cat "$(dirname "$1")/summary"; exit "$(cat "$(dirname "$1")/code")" ;;
        esac
        """;

    // The environment's Python reports two tests that passed.
    private const string Installer = """
        #!/usr/bin/env bash
        echo "$*" >> "$(dirname "$0")/installs"
        [[ ! -f "$(dirname "$0")/offline" ]] || { echo no network; exit 1; }
        mkdir -p "$5/bin"
        printf '#!/usr/bin/env bash\necho "  total: 2"; echo "  failed: 0"; echo "  succeeded: 2"\n' > "$5/bin/python"
        chmod +x "$5/bin/python"
        """;

    private const string Groups = "[groups]\ndefault Quick tests\nslow Long tests\nlint Linters\n";

    private readonly WorkDirectory _directory = new();

    private bool _installs;

    private static string Root => Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(ConfigurationFile.Require("hocon/reference.conf"))))!;

    public LauncherTests()
    {
        foreach (string folder in (string[])["src", "tests", "bench", "hocon", "bin", ".ci", "scripts", "python/tests"])
        {
            Directory.CreateDirectory(_directory[folder]);
        }

        foreach (string file in (string[])[
            "fedactors", ".ci/run", "python/tests/run.py", "python/tests/packages.txt",
            "scripts/build.sh", "scripts/install-test-tools", "scripts/test", "scripts/test-groups.sh", "scripts/test-job.sh"])
        {
            File.Copy(Path.Combine(Root, file), _directory[file]);
        }

        File.WriteAllText(_directory["tests/groups.txt"], Groups);
        AddProgram("dotnet", StandIn);
        AddProgram("micromamba", Installer);
        AddProgram("apt-get", "#!/usr/bin/env bash\n");
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Tests_close_with_one_line_of_sums()
    {
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 1);
        AddProject("FedActors.Simulation.Tests", 0, passed: 4, failed: 0, skipped: 0);
        CliOutcome tested = Launch("fedactors", "test");
        Assert.Equal("7 passed, 0 failed, 1 skipped", LastLine(tested));
        Assert.Equal(0, tested.Code);
    }

    [Fact]
    public void Quick_tests_leave_out_what_is_listed_as_slow_and_install_nothing()
    {
        AddGroupedProjects();
        CliOutcome tested = Launch("fedactors", "test", "--quick", "Sum");
        Assert.Equal(0, tested.Code);
        Assert.StartsWith("7 passed, 0 failed, ", LastLine(tested));
        Assert.Equal(["--filter-class *Sum* --filter-not-method *.LongTests.* --filter-not-method *.MixedTests.A_long*"], FiltersOf("One.Tests"));
        Assert.Equal(["--filter-class *Sum*"], FiltersOf("Two.Tests"));
        Assert.DoesNotContain("Three", SolutionFilter());
        Assert.False(File.Exists(_directory["bin/installs"]));
    }

    [Fact]
    public void The_default_tests_install_nothing_and_say_what_they_leave_out()
    {
        AddGroupedProjects();
        CliOutcome tested = Launch("fedactors", "test");
        Assert.StartsWith("7 passed, 0 failed, ", LastLine(tested));
        Assert.Matches(@"left out.*--group NAME.*\n +slow +Long tests\n +lint +Linters\n", tested.Output);
        Assert.False(File.Exists(_directory["bin/installs"]));
    }

    [Fact]
    public void A_group_runs_only_its_own_tests_and_all_groups_need_no_filter()
    {
        AddGroupedProjects();
        Assert.Equal("8 passed, 0 failed, 0 skipped", LastLine(Launch("fedactors", "test", "--group", "slow")));
        CliOutcome all = Launch("fedactors", "test", "--all");
        Assert.Equal("14 passed, 0 failed, 0 skipped", LastLine(all));
        Assert.DoesNotContain("left out", all.Output);
        Assert.Equal(["--filter-method *.LongTests.* --filter-method *.MixedTests.A_long*", ""], FiltersOf("One.Tests"));
    }

    [Fact]
    public void A_name_searches_all_groups()
    {
        AddGroupedProjects();
        Assert.Equal("12 passed, 0 failed, 0 skipped", LastLine(Launch("fedactors", "test", "Sum")));
    }

    [Theory]
    [InlineData("no test group 'fast'. The groups are: default slow lint", "--group", "slow,fast")]
    [InlineData("--group needs a name", "--group")]
    [InlineData("cannot be combined", "--group=slow", "--filter-method", "*sum*")]
    public void A_bad_choice_of_groups_is_refused_before_the_build(string message, params string[] arguments)
    {
        AddGroupedProjects();
        CliOutcome refused = Launch("fedactors", ["test", .. arguments]);
        Assert.Equal(2, refused.Code);
        Assert.Contains(message, refused.Errors);
        Assert.False(File.Exists(_directory["bin/builds"]));
    }

    [Fact]
    public void A_filter_that_selects_nothing_fails_but_one_that_selects_a_skipped_test_reports_it()
    {
        const int NoTestHasRun = 8;
        AddProject("One.Tests", NoTestHasRun, passed: 0, failed: 0, skipped: 0);
        AddProject("Two.Tests", NoTestHasRun, passed: 0, failed: 0, skipped: 1);
        (CliOutcome none, CliOutcome skipped) = (Launch("fedactors", "test", "One"), Launch("fedactors", "test", "Two"));
        Assert.Equal((1, true), (none.Code, none.Errors.Contains("no test is selected")));
        Assert.Equal((0, "0 passed, 0 failed, 1 skipped"), (skipped.Code, LastLine(skipped)));
    }

    [Fact]
    public void The_slowest_classes_the_reasons_of_skips_and_the_number_of_gaps_are_printed()
    {
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 2);
        File.AppendAllText(_directory["artifacts/bin/One.Tests/release/summary"], """
            passed One.QuickTests.First (2s 100ms)
            passed One.SlowTests.First(rate: 0.5) (1m 02s 000ms)
            passed One.SlowTests.Second (3.0s)
            skipped One.ToolTests.First (1ms)
              nginx is missing
            skipped One.GapTests.First (1ms)
              known gap: it waits

            """);
        string output = Launch("fedactors", "test").Output;
        Assert.Matches(@"slowest classes.*\n +65 s  One.SlowTests\n +2 s  One.QuickTests\n", output);
        Assert.Matches(@"skipped 1 in One.ToolTests: nginx is missing\n.*known gaps.*: 1\n", output);
    }

    [Theory]
    [InlineData("Mask")]
    [InlineData("mask", "--quick")]
    [InlineData("Two")]
    [InlineData("Tests.PairMask")]
    public void A_name_builds_and_starts_only_the_projects_that_can_match(params string[] arguments)
    {
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 0);
        AddProject("Two.Tests", 0, passed: 4, failed: 0, skipped: 0);
        File.WriteAllText(_directory["tests/Two.Tests/Other.cs"], "public sealed partial class PairMaskTests;");
        Assert.Equal("4 passed, 0 failed, 0 skipped", LastLine(Launch("fedactors", ["test", .. arguments])));
        Assert.Contains("Two.Tests", SolutionFilter());
        Assert.DoesNotContain("One.Tests", SolutionFilter());

        Assert.Equal("3 passed, 0 failed, 0 skipped", LastLine(Launch("fedactors", "test", "One")));
        Assert.Equal(1, Launch("fedactors", "test", "Absent").Code);
        Assert.Equal(1, Launch("fedactors", "test", "One", "Absent").Code);
        Assert.Equal(2, File.ReadAllLines(_directory["bin/builds"]).Count(line => line == "begins"));
    }

    [Fact]
    public void The_output_and_the_times_of_a_project_that_passed_are_kept()
    {
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 0);
        Launch("fedactors", "test");
        Assert.Contains("succeeded: 3", File.ReadAllText(_directory["artifacts/test-logs/One.Tests.log"]));
        Assert.Matches(@"\nOne.Tests(\t[0-9.,]+){4}\n", File.ReadAllText(_directory["artifacts/test-logs/times.tsv"]));
    }

    [Fact]
    public void The_end_to_end_tests_are_divided_into_a_set_of_classes_and_its_complement()
    {
        const string Project = "FedActors.EndToEnd.Tests";
        AddProject(Project, 0, passed: 3, failed: 0, skipped: 0);
        Assert.StartsWith("6 passed, 0 failed, ", LastLine(Launch("fedactors", "test")));
        string[] filters = [.. FiltersOf(Project).Order(StringComparer.Ordinal)];
        Assert.StartsWith($"--filter-class {Project}.A* ", filters[0]);
        Assert.Equal(filters[0].Replace("--filter-class", "--filter-not-class"), filters[1]);
    }

    [Theory]
    [InlineData("seed", "FedActors.Seed")]
    [InlineData("node", "FedActors.Node")]
    public void A_chain_of_links_to_the_launcher_starts_the_program_of_its_clone(string command, string program)
    {
        AddProject(program, 42, passed: 0, failed: 0, skipped: 0);
        File.CreateSymbolicLink(_directory["bin/relative"], "../fedactors");
        File.CreateSymbolicLink(_directory["python/tests/absolute"], _directory["bin/relative"]);
        Assert.Equal(42, Launch("python/tests/absolute", command).Code);
    }

    [Theory]
    [InlineData("demo")]
    [InlineData("test")]
    public void No_command_of_the_tour_builds_again(string first)
    {
        AddProject("FedActors.Cli", 0, passed: 0, failed: 0, skipped: 0);
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 0);
        Launch("fedactors", first);
        Array.ForEach(["demo", "predict", "init", "seed", "node", "status", "simulate", "up"], command => Launch("fedactors", command));
        Assert.Equal(["false"], File.ReadAllLines(_directory["bin/precompiles"]));
    }

    [Fact]
    public void The_first_demo_does_not_wait_for_precompilation_and_the_next_necessary_build_announces_it()
    {
        AddProject("FedActors.Cli", 0, passed: 0, failed: 0, skipped: 0);
        Launch("fedactors", "--help");
        Launch("fedactors", "demo");
        Assert.Equal(["false"], File.ReadAllLines(_directory["bin/precompiles"]));

        File.WriteAllText(_directory["src/Changed.cs"], "");
        Assert.Contains("precompiling", Launch("fedactors", "status").Errors);
        Assert.Equal("", Launch("fedactors", "status").Errors);
        Assert.Equal("", Launch("fedactors", "demo").Errors);
        Assert.Equal(["false", "true"], File.ReadAllLines(_directory["bin/precompiles"]));
    }

    [Theory]
    [InlineData("demo")]
    [InlineData("test", "--quick")]
    public void A_precompiled_clone_stays_precompiled_after_a_change(params string[] arguments)
    {
        AddProject("FedActors.Cli", 0, passed: 0, failed: 0, skipped: 0);
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 0);
        Launch("fedactors", "status");
        File.WriteAllText(_directory["src/Changed.cs"], "");

        Launch("fedactors", arguments);

        Assert.Equal(["true", "true"], File.ReadAllLines(_directory["bin/precompiles"]));
    }

    [Fact]
    public void A_failed_test_fails_the_launcher()
    {
        AddProject("One.Tests", 2, passed: 3, failed: 2, skipped: 0);
        CliOutcome tested = Launch("fedactors", "test");
        Assert.Equal("3 passed, 2 failed, 0 skipped", LastLine(tested));
        Assert.Equal(1, tested.Code);
    }

    [Fact]
    public void A_crash_that_leaves_no_summary_counts_as_a_failure()
    {
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 0);
        AddProject("Two.Tests", 134, passed: 0, failed: 0, skipped: 0);
        File.WriteAllText(_directory["artifacts/bin/Two.Tests/release/summary"], "Segmentation fault");
        CliOutcome tested = Launch("fedactors", "test");
        Assert.Equal("3 passed, 1 failed, 0 skipped", LastLine(tested));
        Assert.Equal(1, tested.Code);
        Assert.Contains("Segmentation fault", tested.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void No_test_at_all_is_no_success() => Assert.Equal((1, "0 passed, 0 failed, 0 skipped"), (Launch("fedactors", "test").Code, LastLine(Launch("fedactors", "test"))));

    [Fact]
    public void Ci_runs_the_launchers_tests_and_nothing_else()
    {
        AddProject("One.Tests", 0, passed: 5, failed: 0, skipped: 0);
        CliOutcome checkedIn = Launch(".ci/run");
        Assert.Equal((0, "5 passed, 0 failed, 0 skipped"), (checkedIn.Code, LastLine(checkedIn)));
        string[] commands = [.. File.ReadAllLines(Path.Combine(Root, ".ci/run")).Where(line => line.Length > 0 && line[0] != '#')];
        Assert.Equal("exec ./fedactors test --all \"$@\"", commands[^1]);
        Assert.All(commands[..^1], line => Assert.Matches("^(set|cd|export) ", line));
    }

    [Fact]
    public async Task Commands_started_together_build_once()
    {
        AddProject("One.Tests", 0, passed: 5, failed: 0, skipped: 0);
        CliOutcome[] tested = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() => Launch("fedactors", "test"))));
        Assert.All(tested, outcome => Assert.Equal((0, "5 passed, 0 failed, 0 skipped"), (outcome.Code, LastLine(outcome))));
        Assert.Equal(["begins", "ends"], File.ReadAllLines(_directory["bin/builds"]));
    }

    [Fact]
    public void Python_is_installed_once_for_each_list_of_packages_and_its_tests_count()
    {
        _installs = true;
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 0);
        Assert.Equal("5 passed, 0 failed, 0 skipped", LastLine(Launch("fedactors", "test", "--all")));
        Assert.Equal("5 passed, 0 failed, 0 skipped", LastLine(Launch("fedactors", "test", "--all")));
        Assert.Contains(_directory["cache/fedactors"], Assert.Single(File.ReadAllLines(_directory["bin/installs"])));
        File.AppendAllText(_directory["python/tests/packages.txt"], "another=1.0\n");
        Launch("fedactors", "test", "--all");
        Assert.Equal(2, File.ReadAllLines(_directory["bin/installs"]).Length);
    }

    [Fact]
    public void Python_tests_that_fail_or_do_not_import_fail_the_launcher_even_if_nothing_can_be_installed()
    {
        _installs = true;
        File.WriteAllText(_directory["bin/offline"], "");
        File.WriteAllText(_directory["python/tests/test_broken.py"], "import missing_module");
        File.WriteAllText(_directory["python/tests/test_three.py"], """
            import unittest
            class GoodTests(unittest.TestCase):
                def test_passes(self): pass
                def test_skips(self): self.skipTest("needs a package")
            class BadTests(unittest.TestCase):
                def test_fails(self): self.fail("wrong sum")
            """);
        CliOutcome tested = Launch("fedactors", "test", "--all");
        Assert.SkipWhen(tested.Output.Contains("there is no python3"), "There is no python3 here.");
        Assert.Equal((1, "1 passed, 2 failed, 1 skipped"), (tested.Code, LastLine(tested)));
        Assert.All(["needs a package", "wrong sum"], text => Assert.Contains(text, tested.Output));
        Assert.Contains("no network", tested.Errors);
        Assert.Equal("1 passed, 0 failed, 1 skipped", LastLine(Launch("fedactors", "test", "Good")));
    }

    private void AddGroupedProjects()
    {
        _installs = true;
        AddProject("One.Tests", 0, passed: 3, failed: 0, skipped: 0);
        AddProject("Two.Tests", 0, passed: 4, failed: 0, skipped: 0);
        AddProject("Three.Tests", 0, passed: 5, failed: 0, skipped: 0);
        File.AppendAllText(
            _directory["tests/groups.txt"], "[One.Tests]\n# Why.\nslow LongTests\nslow MixedTests.A_long\n\n[Three.Tests]\nslow all\n");
    }

    private string SolutionFilter() => File.ReadAllText(Assert.Single(Directory.GetFiles(_directory["artifacts"], "*.slnf")));

    private string[] FiltersOf(string project) => File.ReadAllLines(_directory[$"artifacts/bin/{project}/release/filters"]);

    private void AddProgram(string name, string text)
    {
        File.WriteAllText(_directory[$"bin/{name}"], text);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(_directory[$"bin/{name}"], UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    private void AddProject(string name, int code, int passed, int failed, int skipped)
    {
        string built = _directory[$"artifacts/bin/{name}/release"];
        Directory.CreateDirectory(built);
        Directory.CreateDirectory(_directory[$"tests/{name}"]);
        File.WriteAllText(_directory[$"tests/{name}/{name}.csproj"], "");
        File.WriteAllText(_directory[$"tests/{name}/SumTests.cs"], $"namespace {name};\npublic sealed class SumTests;");
        File.WriteAllText(Path.Combine(built, $"{name}.dll"), "");
        File.WriteAllText(Path.Combine(built, "code"), $"{code}");
        File.WriteAllText(
            Path.Combine(built, "summary"),
            $"Test run summary:\n  total: {passed + failed + skipped}\n  failed: {failed}\n  succeeded: {passed}\n  skipped: {skipped}\n");
    }

    private CliOutcome Launch(string script, params string[] arguments)
    {
        var start = new ProcessStartInfo("bash") { WorkingDirectory = _directory.Path };
        start.ArgumentList.Add(_directory[script]);
        foreach (string argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        start.Environment["PATH"] = $"{_directory["bin"]}:{start.Environment["PATH"]}";
        start.Environment["XDG_CACHE_HOME"] = _directory["cache"];
        start.Environment["FEDACTORS_INSTALL"] = _installs ? "1" : "0";
        start.Environment.Remove("FEDACTORS_PYTHON");
        using var process = new WatchedProcess(start);
        return new CliOutcome(process.AwaitExit(), process.Output, process.Errors);
    }

    private static string LastLine(CliOutcome outcome) => outcome.Output.TrimEnd().Split('\n')[^1];
}

using System.CommandLine;
using FedActors.Cli.Commands;
using FedActors.Cli.Failures;
using FedActors.Runs.Messages;
using FedActors.Simulation.Faults;

namespace FedActors.Cli.Tests;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("simulte x.conf", "Did you mean simulate?")]
    [InlineData("simulate x.conf --sed 4", "Did you mean --seed?")]
    [InlineData("simulate x.conf --seed four", "--seed is 'four'")]
    [InlineData("simulate x.conf --rounds 0", "1 or more")]
    [InlineData("simulate x.conf --set cohort", "expected path=value")]
    [InlineData("simulate", "needs SCENARIO.conf")]
    [InlineData("simulate nowhere/x.conf", "there is no directory nowhere")]
    [InlineData("simulate nope.conf", "late-joiners.conf")]
    [InlineData("simulate stragglrs.conf", "stragglers.conf?")]
    [InlineData("chaos --seed 9223372036854775807 --seeds 3", "exceeds 9223372036854775807")]
    [InlineData("chaos --lifecycle --runs 2", "remove --runs")]
    [InlineData("chaos --runs 5", "1 to 4 runs")]
    [InlineData("model", "needs one of: show")]
    [InlineData("data fashon-mnist", "Did you mean fashion-mnist?")]
    [InlineData("settings run.cohrt", "Did you mean run.cohort?")]
    [InlineData("settings Uplaods_Min", "Did you mean uploads-min?")]
    [InlineData("seed --port 1", "unknown argument '--port'")]
    [InlineData("status", "--kit DIR")]
    [InlineData("status --kit .", "not the kit of an operator")]
    [InlineData("stop --kit .", "add --yes")]
    [InlineData("stop --kit . --yes", "not the kit of an operator")]
    [InlineData("pause --yes", "--yes")]
    [InlineData("verify --store mysql:x", "sqlite:DIRECTORY")]
    [InlineData("bench", "./fedactors bench")]
    public void A_mistake_on_the_command_line_is_code_2_and_says_what_was_meant(string line, string expected)
    {
        using var directory = new WorkDirectory();
        CliOutcome outcome = CliProcess.Run(directory.Path, line.Split(' '));
        RunCommandTests.AssertOneError(outcome, ExitCode.Usage);
        Assert.Contains(expected, outcome.Errors, StringComparison.Ordinal);
        Assert.Empty(outcome.Output);
    }

    [Fact]
    public void A_run_is_stopped_only_after_a_question_that_says_what_it_means()
    {
        string question = RunControlCommands.StopQuestion("trial", 41);
        Assert.All((string[])["run trial", "permanently", "41 rounds are committed", "current round is abandoned", "cannot be resumed", "[y/N]"], part => Assert.Contains(part, question, StringComparison.Ordinal));
        Assert.Contains("1 round is committed", RunControlCommands.StopQuestion("trial", 1), StringComparison.Ordinal);
        Assert.Equal([true, true, true, false, false, false], ((string?[])["y", "YES", " y ", "", "n", null]).Select(RunControlCommands.IsYes));
    }

    [Theory]
    [InlineData("run.cohort", "run.cohort = 10   (whole number, 1 to 16777216, or all)")]
    [InlineData("uploads-min", "run.uploads-min = null   (whole number, 1 to 16777216)")]
    [InlineData("strategy.fedprox", "strategy.fedprox.mu = 0.1   (number, 0 to 1000000)")]
    [InlineData("seed-node.limits", "seed-node.limits.stream-window = 8 MiB   (size, 65535 B or more)")]
    [InlineData("faults.script", "faults.script.duration = 10 s   (duration, 0 s to 3650 d)")]
    [InlineData(null, "partition { }")]
    public void Settings_are_explained_by_their_path_or_their_name(string? path, string line) => Assert.Contains(line, SettingsCommand.Explain(path));

    [Fact]
    public void Faults_that_struck_are_told_in_words()
    {
        IEnumerable<string> all = Enum.GetNames<FaultKind>().Concat(["MessageLost", "MessageDuplicated", "MessageReordered", "WriteLost", "WriteTorn"]);
        string told = ChaosCommand.Faults(all.ToDictionary(name => name, _ => 2L));
        Assert.All(told.Split(", "), words => Assert.Matches("^2 x [a-z ]+$", words));
        Assert.Equal("3 x message lost, 1 x centre crash", ChaosCommand.Faults(
            new Dictionary<string, long> { ["CentreCrash"] = 1, ["MessageLost"] = 3, ["Storm"] = 0 }));
    }

    [Fact]
    public void Every_command_has_help_with_an_example()
    {
        using var directory = new WorkDirectory();
        CliOutcome outcome = CliProcess.Run(directory.Path, "chaos", "--help");
        Assert.Equal(0, outcome.Code);
        Assert.Contains("fedactors chaos --seed 4711", outcome.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("FedActors.Cli", outcome.Output, StringComparison.Ordinal);
        Assert.All(Commands(CommandLine.Build()), command => Assert.NotEmpty(Assert.IsType<DocumentedCommand>(command).Examples));
    }

    [Fact]
    public void Every_example_is_a_command_line_that_parses()
    {
        RootCommand root = CommandLine.Build();
        Assert.All(
            Commands(root).OfType<DocumentedCommand>().SelectMany(command => command.Examples)
                .Where(example => !example.StartsWith("./", StringComparison.Ordinal)),
            example => Assert.Empty(root.Parse(example.Split(' ')[1..]).Errors));
    }

    [Theory]
    [InlineData("it's", "'it'\\''s'")]
    [InlineData("a b", "'a b'")]
    [InlineData("run.cohort=5", "run.cohort=5")]
    [InlineData("", "''")]
    public void Commands_are_quoted_for_a_shell(string argument, string expected) =>
        Assert.Equal($"fedactors run {expected}", CommandText.Of("run", argument));

    private static IEnumerable<Command> Commands(Command parent) => parent.Subcommands.SelectMany(command => Commands(command).Prepend(command));
}

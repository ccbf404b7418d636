using System.Diagnostics;
using System.Text.RegularExpressions;
using FedActors.Cli.Arguments;
using FedActors.Cli.Commands;
using FedActors.Cli.Failures;
using FedActors.Cli.Help;
using FedActors.Core.Metrics;
using FedActors.Network.Identity;
using FedActors.Reports.Summaries;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>What a newcomer sees in a terminal, and how a wrong guess is answered.</summary>
public sealed partial class FirstStepsTests : IDisposable
{
    private const int Columns = 120;

    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("stragglers", "run.deadline "), InlineData("quorum", "run.uploads-min "), InlineData("async", "run.mode ")]
    [InlineData("timeout", "run.deadline "), InlineData("Learning_Rate", "training.learning-rate ")]
    [InlineData("TensorBoard", "export.tensorboard "), InlineData("Uploads_Min", "run.uploads-min ")]
    public void A_usual_word_finds_its_setting(string word, string start) =>
        Assert.Contains(SettingsCommand.Explain(word, isBrief: true), line => line.StartsWith(start, StringComparison.Ordinal));

    [Fact]
    public void Every_usual_word_gets_a_short_list_that_begins_with_its_setting() => Assert.All(
        SettingSearch.Topics.SelectMany(topic => topic.Words, (topic, word) => (word, First: topic.Paths[0])),
        each =>
        {
            string[] lines = [.. SettingsCommand.Explain(each.word, isBrief: true)];

            Assert.StartsWith($"{each.First} ", lines[0], StringComparison.Ordinal);
            Assert.InRange(lines.Length, 3, 35);
            Assert.All(lines, line => Assert.InRange(line.Length, 0, Columns));
        });

    [Fact]
    public void A_federations_folder_is_told_from_its_kit()
    {
        Directory.CreateDirectory(Path.Combine(_directory.Path, "study", "kits", "operator"));

        string errors = CliProcess.Run(_directory.Path, "status", "--kit", "study").Errors;

        Assert.Contains($"Did you mean --kit {Path.Combine("study", "kits", "operator")}?", errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_usual_word_leads_to_a_setting_or_command_that_exists()
    {
        Assert.All(SettingSearch.Topics.SelectMany(topic => topic.Paths),
            path => Assert.StartsWith($"{path} ", SettingsCommand.Explain(path).First(), StringComparison.Ordinal));
        string[] commands = [.. CommandLine.Build().Subcommands.Select(command => command.Name)];
        Assert.Empty(UsualCommands.Words.Keys.Except(commands));
        Assert.Empty(UsualCommands.Words.Values.SelectMany(words => words).Intersect(commands));
    }

    [Theory]
    [InlineData("worker", "Did you mean node?"), InlineData("export", "model export"), InlineData("simulat", "mean simulate?")]
    [InlineData("settings run.deadlin", "Did you mean run.deadline?")]
    [InlineData("init --to study a=a.csv --label y", "data sample`")]
    [InlineData("predict --model model.safetensors --data a.csv", "saves a run's model in DIR/results")]
    [InlineData("up", KitDirectory.HowToCreate), InlineData("status --kit gone", KitDirectory.HowToCreate)]
    [InlineData("seed --kit gone", KitDirectory.HowToCreate), InlineData("node --kit gone", KitDirectory.HowToCreateNode)]
    [InlineData("init --to study a b --model Net.dll", "dotnet new fedactors-network")]
    [InlineData("init --to study a b --model train.py", "docs/guides/python.md")]
    [InlineData("simulate hocon/scenarios/tour.conf --set stragglers=0.2", "settings stragglers")]
    [InlineData("simulate hocon/scenarios/tour.conf --set strategy.name=fedbuff", "run.mode = fedbuff")]
    [InlineData("sweep hocon/scenarios/tour.conf --policy mine", "--policy strategy.name=mine")]
    public void A_wrong_guess_gets_the_next_step(string line, string advice)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, line.Split(' '));

        Assert.Equal(ExitCode.Usage, outcome.Code);
        Assert.Contains(advice, outcome.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_sample_can_be_written_twice_but_replaces_no_other_file()
    {
        string north = Path.Combine(_directory.Path, "sample", "north.csv");
        Assert.Equal([0, 0], Enumerable.Range(0, 2).Select(_ => CliProcess.Run(_directory.Path, "data", "sample").Code));
        File.WriteAllText(north, "my,own\n");

        Assert.Equal(ExitCode.Usage, CliProcess.Run(_directory.Path, "data", "sample").Code);
        Assert.Equal("my,own\n", File.ReadAllText(north));
    }

    [Theory]
    [InlineData(30, "Only 30 of them are \"ill\", so the accuracy 96.0 % says little. 6 of these cases are found, and 50.0 %")]
    [InlineData(300, null)]
    public void Only_a_rare_class_is_described_by_its_cases(long cases, string? text)
    {
        var metrics = new ModelMetrics
        {
            Examples = 1000, Accuracy = 0.96,
            Classes =
            [
                new() { Class = 0, Name = "ill", Examples = cases, Predicted = 12, Found = 6 },
                new() { Class = 1, Name = "well", Examples = 1000 - cases, Predicted = 988, Found = 600 },
            ],
        };

        Assert.Equal(text is null, MetricText.DescribeRareClass(metrics) is null);
        Assert.Contains(text ?? "", MetricText.DescribeRareClass(metrics) ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_terminal_gets_the_first_page_of_the_help_and_can_ask_for_all()
    {
        int CountCommands(string line) => RunInTerminal(line).Count(CommandEntry().IsMatch);

        Assert.InRange(CountCommands("--help"), 10, 14);
        Assert.InRange(CountCommands("help --verbose"), CommandLine.Build().Subcommands.Count, int.MaxValue);
    }

    [Fact]
    public void The_samples_init_and_the_ends_of_its_runs_fit_a_screen()
    {
        string init = RunInTerminal("data sample")[^1].Split("fedactors ")[^1];

        string[] created = [.. RunInTerminal($"{init} --port {FreePorts.Take()}").Where(line => !ColumnRow().IsMatch(line))];
        string[] trained = SkipTo("run study: ended", RunInTerminal("up study --exit-when-run-ends"));
        string[] simulated = SkipTo("Automatic model", RunInTerminal("simulate study"));
        // The advice repeats the path, so its lines would otherwise depend on the location of the checkout.
        File.Copy(ConfigurationFile.Require("hocon/scenarios/tour.conf"), Path.Combine(_directory.Path, "tour.conf"));
        string[] toured = SkipTo("tour: all", RunInTerminal("simulate tour.conf"));

        Assert.InRange(CountRows(created), 5, 13);
        Assert.Contains("every category of", string.Concat(created), StringComparison.Ordinal);
        Assert.Contains("that site's own sums", string.Concat(created), StringComparison.Ordinal);
        Assert.All([trained, simulated, toured], lines =>
        {
            Assert.InRange(CountRows(lines), 10, 27);
            Assert.Contains("How good is the model?", lines);
        });
        Assert.Contains(trained, line => line.Contains("predict --model", StringComparison.Ordinal));
    }

    private static string[] SkipTo(string start, string[] lines) =>
        [.. lines.SkipWhile(line => !line.StartsWith(start, StringComparison.Ordinal))];

    private static int CountRows(string[] lines) => lines.Sum(line => Math.Max(1, (line.Length + Columns - 1) / Columns));

    [GeneratedRegex("^  [a-z][a-z-]+  ")]
    private static partial Regex CommandEntry();

    [GeneratedRegex(@"^  \S+  +\S|^Every site reads")]
    private static partial Regex ColumnRow();

    /// <summary>Runs a command in a pseudo-terminal, and returns its lines.</summary>
    private string[] RunInTerminal(string arguments)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists("/usr/bin/script"), "It needs script from util-linux.");
        ProcessStartInfo start = CliProcess.StartInfo(_directory.Path, []);
        string command = $"stty cols {Columns} rows 50; exec dotnet '{start.ArgumentList[0]}' {arguments}";
        (start.FileName, start.RedirectStandardInput, start.RedirectStandardError) = ("timeout", true, false);
        start.ArgumentList.Clear();
        Array.ForEach(["200", "script", "-qec", command, "/dev/null"], start.ArgumentList.Add);
        start.Environment["TERM"] = "dumb";
        start.Environment["SHELL"] = "/bin/sh";
        using Process process = Process.Start(start)!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, output);
        return output.TrimEnd().Split("\r\n");
    }
}

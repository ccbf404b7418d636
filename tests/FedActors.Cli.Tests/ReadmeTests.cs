using System.Globalization;
using System.Text.RegularExpressions;
using FedActors.Cli.Arguments;
using FedActors.Cli.Commands;

namespace FedActors.Cli.Tests;

/// <summary>Checks that the output shown in the README and the getting-started page matches the program's output.</summary>
public sealed partial class ReadmeTests
{
    // The tolerance, in percentage points, for different floating-point rounding on other processors.
    private const double AccuracyPoints = 1;

    private static string Root => Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(ConfigurationFile.Require("hocon/reference.conf"))))!;

    private static string Readme => File.ReadAllText(Path.Combine(Root, "README.md"));

    private static string Guide => File.ReadAllText(Path.Combine(Root, "docs", "GETTING-STARTED.md"));

    [Fact]
    public void The_sample_run_of_the_guide_ends_as_it_does_here()
    {
        Match sample = Sample().Match(Guide);
        Assert.True(sample.Success, "There is no sample of a simulation.");
        string shown = sample.Groups["output"].Value;
        CliOutcome run = CliProcess.Run(Root, sample.Groups["arguments"].Value.Split(' '));
        Assert.Equal((0, ""), (run.Code, run.Errors));
        Assert.Equal(shown.Split('\n')[0], run.Output.Split('\n')[0]);
        Assert.Equal(Line(shown, " are committed "), Line(run.Output, " are committed "));
        Assert.Equal(Line(shown, " updates counted, "), Line(run.Output, " updates counted, "));
        Assert.InRange(FinalAccuracy(run.Output), FinalAccuracy(shown) - AccuracyPoints, FinalAccuracy(shown) + AccuracyPoints);
    }

    [Fact]
    public void Every_command_of_readme_and_guide_parses()
    {
        string[] commands = [.. Command().Matches(Readme + Guide).Select(match => match.Groups["arguments"].Value.Trim())
            .Where(command => !command.StartsWith("test", StringComparison.Ordinal) && command.Length > 0)];
        Assert.True(commands.Length > 8, "There are no commands any more.");
        Assert.All(commands, command => Assert.Empty(CommandLine.Build().Parse(command.Replace(" N", " 1", StringComparison.Ordinal).Split(' ')).Errors));
    }

    [Fact]
    public void Every_scenario_is_named_and_there()
    {
        string list = Scenarios().Match(Guide).Groups["list"].Value;
        Assert.Equal(
            Directory.EnumerateFiles(Path.Combine(Root, "hocon", "scenarios"), "*.conf").Select(file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal),
            Quoted().Matches(list).Select(match => match.Groups[1].Value).Order(StringComparer.Ordinal));
    }

    private static string Line(string text, string part) => Assert.Single(text.Split('\n'), line => line.Contains(part, StringComparison.Ordinal));

    private static double FinalAccuracy(string text) =>
        double.Parse(Ending().Match(text).Groups["percent"].Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\$ \./fedactors (?<arguments>simulate [^\n]*)\n(?<output>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Sample();

    [GeneratedRegex(@"(?m)(?:^|`)(?:\$ )?\./fedactors (?<arguments>[a-z][^`#\n]*)")]
    private static partial Regex Command();

    [GeneratedRegex(@"(?<list>one short, commented file.*?)`--seed", RegexOptions.Singleline)]
    private static partial Regex Scenarios();

    [GeneratedRegex("`([a-z0-9-]+)`")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"(?m)^accuracy (?<percent>[0-9.]+) %")]
    private static partial Regex Ending();
}

using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using FedActors.Cli.Arguments;
using FedActors.Cli.Commands;

namespace FedActors.Cli.Tests;

/// <summary>The command lines in the README and the manual use commands and options that exist.</summary>
public sealed partial class ManualCommandTests
{
    private static string Root => Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(ConfigurationFile.Require("hocon/reference.conf"))))!;

    [Fact]
    public void Every_command_in_a_code_block_parses()
    {
        string[] pages = [Path.Combine(Root, "README.md"), .. Directory.GetFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories)];
        string[] commands = [.. pages.SelectMany(page => CommandPattern().Matches(File.ReadAllText(page))).Select(match => match.Groups[1].Value.Trim())];

        Assert.InRange(commands.Length, 50, int.MaxValue);
        Assert.All(commands, command => Assert.Empty(CommandLine.Build().Parse([.. CommandLineParser.SplitCommandLine(command)]).Errors));
    }

    [Theory]
    [InlineData("centres --json", "sites")]
    [InlineData("check run.conf --centre 1", "check")]
    public void Released_spellings_still_parse(string line, string command)
    {
        var parsed = CommandLine.Build().Parse(line);

        Assert.Empty(parsed.Errors);
        Assert.Equal(command, parsed.CommandResult.Command.Name);
    }

    [GeneratedRegex(@"(?m)^ *(?:\./)?fedactors ([a-z][^#&|>\n]*)")]
    private static partial Regex CommandPattern();
}

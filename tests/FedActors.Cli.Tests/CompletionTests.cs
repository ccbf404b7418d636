using System.Diagnostics;
using FedActors.Cli.Help;

namespace FedActors.Cli.Tests;

public sealed class CompletionTests
{
    private static readonly CommandCompletion[] Commands = [.. CommandCompletion.All(CommandLine.Build())];

    [Theory]
    [InlineData("pro", "provision project")]
    [InlineData("provision re", "request renew revoke retire-root")]
    [InlineData("provision issue --role ", "auditor node operator researcher seed")]
    [InlineData("init --to up --mod", "--model")]
    [InlineData("init --regression --model t", "trees")]
    [InlineData("init --family = p", "poisson")]
    [InlineData("init --label ", "")]
    [InlineData("init north = ", "default")]
    [InlineData("up ", "dirnames")]
    [InlineData("run --json ", "default")]
    [InlineData("seed --kit ", "dirnames")]
    [InlineData("completion ", "bash zsh")]
    public void Bash_offers_commands_options_values_and_paths(string typed, string expected)
    {
        // The real compopt works only during interactive completion, so this one prints the kind of path instead.
        const string Complete = """
            compopt() { printf %s "$2"; }
            COMP_WORDS=(fedactors "$@") COMP_CWORD=$#
            _fedactors
            printf %s "${COMPREPLY[*]}"
            """;

        Assert.Equal(expected, Shell("bash", ["-c", BashCompletion.Script(Commands) + Complete, "bash", .. typed.Split(' ')]));
    }

    [Fact]
    public void Zsh_reads_every_description_as_one_word()
    {
        Assert.SkipUnless(File.Exists("/bin/zsh"), "zsh is not installed.");
        string calls = string.Join('\n', Commands.Where(each => each.Command.Subcommands.Count == 0)
            .Select(each => $"_{each.Path.Replace(' ', '_')}"));
        string script = $"compdef() {{ }}\n_arguments() {{ print -rl -- \"$@\" }}\n{ZshCompletion.Script(Commands)}{calls}";

        string[] specs = Shell("/bin/zsh", ["-f", "-c", script]).Split('\n');

        Assert.Contains(specs, spec => spec.StartsWith("--role=[The role of the kit's holder", StringComparison.Ordinal));
        Assert.Contains("--ca=[The certificate authority's directory]:value:_files -/", specs);
        Assert.All(specs[..^1], spec => Assert.Matches(@"^(\*?--[a-z-]+=?\[.+\]|[1*]:argument:)", spec));
    }

    [Fact]
    public void The_help_lists_every_command_once_under_a_task()
    {
        using var directory = new WorkDirectory();
        string[] lines = CliProcess.Run(directory.Path, "--help").Output.Split('\n');

        Assert.StartsWith("  demo ", lines[Array.IndexOf(lines, "Get started:") + 1], StringComparison.Ordinal);
        Assert.Contains(lines, line => line.StartsWith("  --version ", StringComparison.Ordinal));
        Assert.All(CommandLine.Build().Subcommands, command =>
            Assert.Single(lines, line => line.StartsWith($"  {command.Name} ", StringComparison.Ordinal)));
    }

    private static string Shell(string program, string[] arguments)
    {
        using Process shell = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        string output = shell.StandardOutput.ReadToEnd();
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
        return output;
    }
}

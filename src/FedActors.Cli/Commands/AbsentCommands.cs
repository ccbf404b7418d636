namespace FedActors.Cli.Commands;

/// <summary>Commands that another program implements: the seed node, the node, or the launcher script.</summary>
internal static class AbsentCommands
{
    /// <summary>Lists a long-running program in the help. That program parses its own arguments.</summary>
    public static Command BuildForHost(string name, string description) => Build(name, description, $"fedactors {name} --help");

    public static int RunHost(string name, string[] arguments)
    {
        try
        {
            return HostProgram.Become(name == "seed" ? "FedActors.Seed" : "FedActors.Node", arguments);
        }
        catch (Exception error)
        {
            return ErrorLine.Report(error);
        }
    }

    /// <summary>
    /// Lists a command that only the launcher script implements, because it builds the sources or starts other programs.
    /// </summary>
    public static Command BuildForLauncher(string name, string description) => Build(name, description, $"./fedactors {name}")
        .Does(int (_) => throw new UsageException($"{name} is a command of the launcher script: run ./fedactors {name} in a "
            + "clone of the repository."));

    private static DocumentedCommand Build(string name, string description, string example)
    {
        var command = new DocumentedCommand(name, description, example)
        {
            new Argument<string[]>("arguments") { Hidden = true, Arity = ArgumentArity.ZeroOrMore },
        };
        command.TreatUnmatchedTokensAsErrors = false;
        return command;
    }
}

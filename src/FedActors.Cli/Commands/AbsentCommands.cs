namespace FedActors.Cli.Commands;

/// <summary>Commands that are implemented by another program: the seed node, the node, or the launcher script.</summary>
internal static class AbsentCommands
{
    public static Command BuildSeed() => BuildForHost(
        "seed",
        "Run a seed node: the server that the sites' nodes connect to, either as the leader or as a standby.",
        Options.Text("--store", "STORE", "The store: sqlite:DIRECTORY or a postgres:// address."),
        Options.Text("--listen", "ADDRESS", "The address and port to listen on."),
        Options.Several("--upstream", "URL", "The https or wss address of a seed node of the parent run."),
        Options.TensorBoard);

    public static Command BuildNode() => BuildForHost("node", "Run a site's node.");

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
    /// Creates the help entry for a command that only the launcher script implements. Such commands build the sources or start
    /// other programs.
    /// </summary>
    public static Command BuildForLauncher(string name, string description) => Build(name, description, $"./fedactors {name}")
        .Does(int (_) => throw new UsageException($"{name} is provided by the launcher script: run ./fedactors {name} in a "
            + "clone of the repository."));

    /// <summary>
    /// Creates the help and shell completion entry for a command that starts another program. That program parses its own
    /// arguments.
    /// </summary>
    private static DocumentedCommand BuildForHost(string name, string description, params Option[] options)
    {
        DocumentedCommand command = Build(name, description, $"fedactors {name} --help");
        command.Add(
        [
            Options.Text("--kit", "DIR", "The kit's directory."),
            Options.Text("--config", "FILE", "A configuration file to use instead of a kit."),
            Options.Several("--seed", "URL", "The https or wss address of a seed node."),
            Options.Flag("--with-parent", "Stop when standard input is closed."),
            Options.Set,
            .. options,
        ]);
        return command;
    }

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

namespace FedActors.Cli.Help;

/// <summary>
/// <c>fedactors completion</c>: prints a shell completion script that is generated from the command definitions.
/// </summary>
internal static class CompletionCommand
{
    public static Command Build()
    {
        var shell = new Argument<string>("SHELL") { Description = "bash or zsh." };
        shell.AcceptOnlyFromAmong("bash", "zsh");
        return new DocumentedCommand(
            "completion",
            "Print the tab-completion script for bash or zsh. For bash, add eval \"$(fedactors completion bash)\" to "
            + "~/.bashrc. For zsh, add eval \"$(fedactors completion zsh)\" to ~/.zshrc after compinit.",
            "fedactors completion bash",
            "fedactors completion zsh")
        {
            shell,
        }.Does(parsed =>
        {
            IEnumerable<CommandCompletion> commands = CommandCompletion.All(parsed.RootCommandResult.Command);
            Console.Out.Write(parsed.GetValue(shell) == "bash"
                ? BashCompletion.Script(commands) : ZshCompletion.Script(commands));
        });
    }
}

namespace FedActors.Cli.Help;

/// <summary>Finds the command that a user of other tools means by a word.</summary>
internal static class UsualCommands
{
    /// <summary>Each command, with the words that other tools have for it.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Words = new Dictionary<string, string[]>
    {
        ["init"] = ["new", "create", "setup", "train", "fit"],
        ["up"] = ["launch", "deploy", "cluster"],
        ["seed"] = ["server", "serve", "aggregator", "coordinator", "superlink"],
        ["node"] = ["worker", "client", "supernode"],
        ["page"] = ["dashboard", "ui", "monitor", "watch"],
        ["runs"] = ["ls", "list", "ps", "jobs"],
        ["start"] = ["submit"],
        ["stop"] = ["cancel", "abort"],
        ["members"] = ["nodes", "clients", "workers"],
        ["sweep"] = ["compare", "tune"],
        ["predict"] = ["infer", "score", "forecast"],
        ["settings"] = ["config", "options"],
        ["results"] = ["report", "download"],
        ["local"] = ["add", "kill", "slow", "freeze"],
    };

    /// <summary>Returns the command with that usual word, or those with a subcommand of that name; null if there is none.</summary>
    public static string? Find(RootCommand root, string word)
    {
        string[] nested =
        [
            .. from command in root.Subcommands
               where command.Subcommands.Any(inner => inner.Name == word)
               select $"{command.Name} {word}",
        ];
        IEnumerable<string> usual = Words.Where(each => each.Value.Contains(word)).Select(each => each.Key);
        return string.Join(" or ", usual.Concat(nested)) is { Length: > 0 } meant ? meant : null;
    }
}

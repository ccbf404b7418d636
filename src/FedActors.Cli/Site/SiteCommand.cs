namespace FedActors.Cli.Site;

/// <summary>
/// <c>fedactors site</c>: for the people at a site. It works on the node's files, so neither node nor seed has to run.
/// </summary>
internal static class SiteCommand
{
    private const string Variable = "FEDACTORS_KIT";

    private static readonly Option<string?> Kit =
        Options.Text("--kit", "DIR", $"The kit of the site's node; ${Variable} unless given.");
    private static readonly Option<string?> Config =
        Options.Text("--config", "FILE", "The node's configuration instead of a kit's node.conf.");

    public static Command Build() => new DocumentedCommand(
        "site", "At a site: see what a run asks for, approve or reject it, and read what left and what stayed.",
        "fedactors site pending --kit kits/anna", "fedactors site log --kit kits/anna")
    {
        PendingCommand.Build(),
        DecisionCommands.BuildApprove(),
        DecisionCommands.BuildReject(),
        DecisionCommands.BuildWithdraw(),
        SiteLogCommand.Build(),
        SiteResultsCommand.Build(),
    };

    /// <summary>Adds the options that name the node, and an action on its records.</summary>
    public static DocumentedCommand AtSite(this DocumentedCommand command, Action<SiteRecords, ParseResult> action)
    {
        command.Add([Kit, Config, Options.Set, Options.Json]);
        return command.Does(parsed =>
        {
            SiteRecords site = SiteRecords.Read(FileOf(parsed), parsed.Settings);
            if (!site.Exists())
            {
                ErrorLine.Warn([$"there is no directory {site.State}: the node has not run yet, or runs with another node.state. "
                    + "Give this command the same --set as the node."]);
            }

            action(site, parsed);
        });
    }

    /// <summary>A command line that decides on a request at the same node.</summary>
    public static string LineFor(ParseResult parsed, string verb, RequestStatus request) => CommandText.Of(
    [
        "site", verb, request.ShortDigest,
        .. parsed.GetValue(Config) is { } file ? ["--config", file] : (string[])["--kit", KitOf(parsed)],
        .. parsed.Settings.SelectMany(setting => (string[])["--set", setting]),
    ]);

    private static string KitOf(ParseResult parsed) => parsed.GetValue(Kit) ?? Environment.GetEnvironmentVariable(Variable)
        ?? throw new UsageException($"name the site's node with --kit DIR, --config FILE or ${Variable}.");

    private static string FileOf(ParseResult parsed)
    {
        if (parsed.GetValue(Config) is { } given)
        {
            return parsed.GetValue(Kit) is null ? ConfigurationFile.Require(given)
                : throw new UsageException("--kit and --config both name the node; give one of them.");
        }

        string kit = KitOf(parsed), file = Path.Combine(kit, KitDirectory.ConfigurationFile(PeerRole.Node));
        return File.Exists(file) ? file
            : throw new UsageException(
                $"{kit} is no kit of a node: there is no node.conf. Only a site's own kit shows its requests and its log.");
    }
}

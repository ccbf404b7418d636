namespace FedActors.Cli.Site;

/// <summary>
/// <c>fedactors site</c>: commands for a site's staff. The commands read the node's files directly, so no node or seed node has
/// to be running, except that publishing needs a seed node.
/// </summary>
internal static class SiteCommand
{
    private const string Variable = "FEDACTORS_KIT";

    private static readonly Option<string?> Kit =
        Options.Text("--kit", "DIR", $"The site's node kit. Default: ${Variable}.");
    private static readonly Option<string?> Config =
        Options.Text("--config", "FILE", "A node configuration to use instead of a kit's node.conf.");

    public static Command Build() => new DocumentedCommand(
        "site",
        "At a site: review, approve or reject runs, allow columns, and read the disclosure log, local results and models.",
        "fedactors site pending --kit kits/anna", "fedactors site log --kit kits/anna")
    {
        PendingCommand.Build(),
        CodeCommand.Build(),
        DecisionCommands.BuildApprove(),
        DecisionCommands.BuildReject(),
        DecisionCommands.BuildWithdraw(),
        ChangeCommands.BuildConsent(),
        TrustCommands.BuildTrust(),
        TrustCommands.BuildDistrust(),
        FailureCommand.Build(),
        SiteLogCommand.Build(),
        SiteResultsCommand.Build(),
        BudgetCommand.Build(),
        AllowCommand.Build(),
        CatalogueCommands.BuildPublish(),
        CatalogueCommands.BuildUnpublish(),
    };

    /// <summary>The options that select the node and the form of the answer.</summary>
    public static IEnumerable<Option> NodeChoice => [Kit, Config, Options.Set, Options.Json];

    public static bool NamesNode(ParseResult parsed) => (parsed.GetValue(Kit) ?? parsed.GetValue(Config)) is not null;

    /// <summary>Adds the options that select the node, and sets an action that operates on the site's records.</summary>
    public static DocumentedCommand AtSite(this DocumentedCommand command, Action<SiteRecords, ParseResult> action)
    {
        command.Add(NodeChoice);
        return command.Does(parsed =>
        {
            SiteRecords site = SiteRecords.Read(FileOf(parsed), parsed.Settings);
            if (!site.Exists())
            {
                ErrorLine.Warn([$"the directory {site.State} does not exist: the node has not run yet, or it uses a different "
                    + "node.state. If the node was started with --set options, repeat them here."]);
            }

            action(site, parsed);
        });
    }

    /// <summary>
    /// Returns the command line that a user would run to record a decision about a request on the selected node.
    /// </summary>
    public static string LineFor(ParseResult parsed, string verb, RequestStatus request) =>
        LineFor(parsed, verb, request.ShortDigest);

    public static string LineFor(ParseResult parsed, params string[] words) => CommandText.Of(
    [
        "site", .. words,
        .. parsed.GetValue(Config) is { } file ? ["--config", file] : (string[])["--kit", KitOf(parsed)],
        .. parsed.Settings.SelectMany(setting => (string[])["--set", setting]),
    ]);

    private static string KitOf(ParseResult parsed) => parsed.GetValue(Kit) ?? Environment.GetEnvironmentVariable(Variable)
        ?? throw new UsageException($"specify the site's node with --kit DIR, --config FILE or ${Variable}.");

    public static string FileOf(ParseResult parsed)
    {
        if (parsed.GetValue(Config) is { } given)
        {
            return parsed.GetValue(Kit) is null ? ConfigurationFile.Require(given)
                : throw new UsageException("--kit and --config both specify the node; use only one of them.");
        }

        string kit = KitOf(parsed), file = Path.Combine(kit, KitDirectory.ConfigurationFile(PeerRole.Node));
        return File.Exists(file) ? file
            : throw new UsageException(
                $"{kit} is not a node's kit: it has no node.conf. Only a site's own kit gives access to its requests and its "
                + "log.");
    }
}

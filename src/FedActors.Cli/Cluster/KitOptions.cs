namespace FedActors.Cli.Cluster;

/// <summary>The options that select a cluster and a kit.</summary>
internal static class KitOptions
{
    public const string Variable = "FEDACTORS_KIT";

    private static readonly Option<string?> Kit =
        Options.Text("--kit", "DIR", $"An operator or seed node kit. Default: ${Variable}.");

    private static readonly Option<string?> Config =
        Options.Text("--config", "FILE", "An operator.conf or seed.conf to use instead of a kit.");

    private static readonly Option<string[]> Seeds =
        Options.Several("--seed", "URL", "The https or wss address of a seed node, overriding the configuration.");

    public static IReadOnlyList<Option> Chosen { get; } = [Kit, Config, Seeds];

    public static bool NamesSeeds(ParseResult parsed) => parsed.GetValue(Seeds) is { Length: > 0 };

    /// <param name="isForNodes">Whether a node's kit is accepted as well as an operator's kit.</param>
    public static ClusterConnection Open(ParseResult parsed, bool isForNodes = false, string? defaultKit = null)
    {
        string file = FindFile(parsed, isForNodes, defaultKit);
        if (LocalFederation.FindByKitFile(file) is { } federation && OutdatedResult.Find(federation.Root) is { } outdated)
        {
            ErrorLine.Warn([$"{outdated.Cause}. What to do: {outdated.Remedy}."]);
        }

        return ClusterConnection.Open(file, parsed.GetValue(Seeds) ?? [], isForNodes ? parsed.Settings : null, Terminal.Errors);
    }

    /// <summary>Returns the records of a node's kit, whose certificate may have expired; null for other kits.</summary>
    public static SiteRecords? FindSite(ParseResult parsed)
    {
        string file = FindFile(parsed, isForNodes: true, defaultKit: null);
        bool isOfNode = ConfigurationLoader.LoadPart(file, parsed.Settings).HasValue("node");
        return isOfNode ? SiteRecords.Read(file, parsed.Settings) : null;
    }

    /// <summary>Another kit's file can include a <c>node</c> section too, so this goes by the file's name.</summary>
    public static bool NamesNodeKit(ParseResult parsed) =>
        Path.GetFileName(FindFile(parsed, isForNodes: true, defaultKit: null)) == KitDirectory.ConfigurationFile(PeerRole.Node);

    /// <summary>Returns the run that <c>--run</c> names, or else the cluster's current run.</summary>
    public static ClusterRun Attach(this ClusterConnection cluster, ParseResult parsed) =>
        new ClusterRunner(cluster).Attach(parsed.GetValue(Options.Run));

    private static string FindFile(ParseResult parsed, bool isForNodes, string? defaultKit)
    {
        if (parsed.GetValue(Config) is { } file)
        {
            return ConfigurationFile.Require(file);
        }

        string kit = parsed.GetValue(Kit) ?? Environment.GetEnvironmentVariable(Variable) ?? defaultKit
            ?? throw new UsageException("this command needs an operator's kit: pass --kit DIR or --config FILE, or set "
                + $"${Variable}. It is kits/operator in the directory that init created. {KitDirectory.HowToCreate}");
        return ConfigurationFile.Require(ClusterConnection.FindFileInKit(kit, isForNodes));
    }
}

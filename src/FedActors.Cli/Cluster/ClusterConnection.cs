namespace FedActors.Cli.Cluster;

internal sealed class ClusterConnection : IDisposable
{
    private const string Variable = "FEDACTORS_KIT";

    private static readonly Option<string?> Kit = Options.Text("--kit", "DIR", $"The kit of an operator, or of a seed; ${Variable} unless given.");
    private static readonly Option<string?> Config = Options.Text("--config", "FILE", "The operator.conf or seed.conf instead of a kit's.");
    private static readonly Option<string[]> Seeds = Options.Several("--seed", "URL", "The https address of a seed, instead of the configuration's.");

    private readonly PeerTransport _transport;
    private readonly IReadOnlyList<string> _seeds;

    private ClusterConnection(PeerTransport transport, IReadOnlyList<string> seeds) => (_transport, _seeds) = (transport, seeds);

    /// <summary>Who asks.</summary>
    public required PeerIdentity Identity { get; init; }

    /// <summary>The records of the site, if the configuration is a node's; otherwise null.</summary>
    public SiteRecords? Site { get; private init; }

    /// <summary>The options by which a command line says whom to ask, and as whom.</summary>
    public static IReadOnlyList<Option> Chosen { get; } = [Kit, Config, Seeds];

    public static bool NamesSeeds(ParseResult parsed) => parsed.GetValue(Seeds) is { Length: > 0 };

    /// <summary>Opens the kit; nothing is dialled yet.</summary>
    /// <param name="isForNodes">Whether a node's kit will do, too.</param>
    public static ClusterConnection Open(ParseResult parsed, bool isForNodes = false) => Open(
        parsed.GetValue(Config) ?? InKit(parsed.GetValue(Kit) ?? Environment.GetEnvironmentVariable(Variable)
            ?? throw new UsageException($"a cluster answers only its members: name an operator's kit with --kit DIR, --config FILE or ${Variable}. fedactors provision issue --role operator makes one."), isForNodes),
        parsed.GetValue(Seeds) ?? [], isForNodes ? parsed.Settings : null);

    public static ClusterConnection Open(string kit) => Open(InKit(kit, isForNodes: false), []);

    /// <param name="changes">What <c>--set</c> says, for a command that takes a node's kit; null for other commands.</param>
    private static ClusterConnection Open(string file, string[] given, string[]? changes = null)
    {
        file = ConfigurationFile.Require(file);
        ConfigSection? node = changes is not null && ConfigurationLoader.LoadPart(file, changes) is var part && part.HasValue("node") ? part : null;
        OperatorOptions settings = OperatorReader.Read(node ?? ConfigurationLoader.Load(file, changes ?? []));
        IReadOnlyList<string> seeds = given.Length > 0 ? [.. given.Select(KitSettings.RequireSeed)] : settings.Seeds;
        if (seeds.Count == 0)
        {
            throw new UsageException($"{file} names no seed. Say --seed https://HOST:PORT, or set operator.seeds there.");
        }

        SiteKit kit = SiteKit.Load(settings.Kit);
        ErrorLine.Warn(kit.Warnings(DateTimeOffset.UtcNow));
        return new ClusterConnection(new PeerTransport(new SiteCredentials(kit), proxy: SeedProxy.Of(settings.Proxy, Environment.GetEnvironmentVariable)), seeds)
        {
            Identity = kit.Identity,
            Site = node is not null && kit.Identity.Role == PeerRole.Node ? SiteRecords.Read(file, changes!) : null,
        };
    }

    public SeedPage Page() => new(_transport, _seeds);

    /// <summary>How the first seed that answers stands.</summary>
    public SeedStatus Status() => Wait(new SeedClient(_transport, _seeds).StatusAsync());

    /// <summary>Asks, at the leader first, for it knows more than the others.</summary>
    public TAnswer Ask<TAnswer>(Func<SeedClient, Task<TAnswer>> question)
    {
        SeedStatus status = Status();
        IEnumerable<string> leader = status.LeaderAddress is { } address ? [address] : [];
        return Wait(question(new SeedClient(_transport, [.. leader.Concat(_seeds).Distinct(StringComparer.OrdinalIgnoreCase)])));
    }

    /// <summary>The leader's status, or that of the first seed that answers if it knows no leader.</summary>
    public SeedStatus LeaderStatus() => Status() is var first && first is { Run: null, LeaderAddress: not null } ? Ask(client => client.StatusAsync()) : first;

    /// <summary>The run that is meant: the named one, or the present one of the queue, or the newest of the queue.</summary>
    public string RunOf(ParseResult parsed)
    {
        if (parsed.GetValue(Options.Run) is { } named)
        {
            return named;
        }

        SeedStatus status = LeaderStatus();
        if (RunText.OthersUnderWay(status) is { } others)
        {
            ErrorLine.Warn([others]);
        }

        return status.Run?.RunId ?? Ask(client => client.RunsAsync()).LastOrDefault(run => !run.IsConcurrent)?.RunId
            ?? throw new UsageException("the cluster has no run yet. fedactors status says what it waits for.");
    }

    /// <summary>Has the cluster lead a run when those before it have ended, or at once beside them.</summary>
    public RunRow Start(FederationOptions run, bool isConcurrent = false)
    {
        if (run.Data.Sql.Query is not null)
        {
            throw new MalformedInputException("data.sql.query", SqlSettings.OnlyAtSites);
        }

        if (isConcurrent && LeaderStatus() is { Runs: null } earlier)
        {
            throw new MalformedInputException(
                "--now",
                $"seed {earlier.Seed} is of an earlier release ({earlier.Software}), which leads one run at a time. "
                + "Upgrade the seeds, or leave out --now to queue the run.");
        }

        if (run.Model.From is { Digest: { } first } from)
        {
            // Seeds have no file of this machine.
            Ask(client => client.KeepAsync(first, from.Open().Stored));
        }

        return RunSubmission.Send(run, settings => Ask(client => isConcurrent ? client.StartNowAsync(settings) : client.StartAsync(settings)));
    }

    public void Dispose() => _transport.Dispose();

    private static string InKit(string directory, bool isForNodes)
    {
        foreach (PeerRole role in (PeerRole[])[PeerRole.Operator, PeerRole.Seed, .. isForNodes ? [PeerRole.Node] : Array.Empty<PeerRole>()])
        {
            string file = Path.Combine(directory, KitDirectory.ConfigurationFile(role));
            if (File.Exists(file))
            {
                return file;
            }
        }

        throw new UsageException($"{directory} is no kit of an operator or a seed: there is no operator.conf and no seed.conf. fedactors provision issue --role operator makes one.");
    }

    private static TAnswer Wait<TAnswer>(Task<TAnswer> answer) => answer.GetAwaiter().GetResult();
}

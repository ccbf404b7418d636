using System.Diagnostics;
using FedActors.Network.Joining;

namespace FedActors.Cli.Cluster;

internal sealed class ClusterConnection : IDisposable
{
    public const string Variable = "FEDACTORS_KIT";

    private static readonly TimeSpan LeaderKnownFor = TimeSpan.FromSeconds(1);

    private static readonly Option<string?> Kit = Options.Text("--kit", "DIR", "An operator or seed node kit. Default: "
        + $"${Variable}.");
    private static readonly Option<string?> Config = Options.Text("--config", "FILE", "An operator.conf or seed.conf to use "
        + "instead of a kit.");
    private static readonly Option<string[]> Seeds = Options.Several("--seed", "URL", "The https or wss address of a seed node, "
        + "overriding the configuration.");

    private readonly PeerTransport _transport;
    private readonly IReadOnlyList<string> _seeds;
    private volatile Tuple<Uri, SeedStatus, long>? _answered;

    private ClusterConnection(PeerTransport transport, IReadOnlyList<string> seeds) => (_transport, _seeds) = (transport, seeds);

    /// <summary>The identity in the kit's certificate.</summary>
    public required PeerIdentity Identity { get; init; }

    public required RunSigner Signer { get; init; }

    /// <summary>The site's records if the configuration belongs to a node; otherwise null.</summary>
    public SiteRecords? Site { get; private init; }

    public required RelayClient Relay { get; init; }

    private KitRenewal? Renewal { get; init; }

    private string? Python { get; init; }

    /// <summary>The command-line options that select the cluster and the kit.</summary>
    public static IReadOnlyList<Option> Chosen { get; } = [Kit, Config, Seeds];

    public static bool NamesSeeds(ParseResult parsed) => parsed.GetValue(Seeds) is { Length: > 0 };

    /// <summary>Opens the kit. It connects only if the kit is due for a check for renewals.</summary>
    /// <param name="isForNodes">Whether a node's kit is accepted as well as an operator's kit.</param>
    public static ClusterConnection Open(ParseResult parsed, bool isForNodes = false, string? defaultKit = null) =>
        Open(FileOf(parsed, isForNodes, defaultKit), parsed.GetValue(Seeds) ?? [], isForNodes ? parsed.Settings : null);

    /// <summary>Returns the records of a node's kit, whose certificate may have expired; null for other kits.</summary>
    public static SiteRecords? SiteOf(ParseResult parsed) =>
        ConfigurationFile.Require(FileOf(parsed, isForNodes: true)) is var file
        && ConfigurationLoader.LoadPart(file, parsed.Settings).HasValue("node") ? SiteRecords.Read(file, parsed.Settings) : null;

    private static string FileOf(ParseResult parsed, bool isForNodes, string? defaultKit = null) =>
        parsed.GetValue(Config) ?? InKit(parsed.GetValue(Kit) ?? Environment.GetEnvironmentVariable(Variable) ?? defaultKit
            ?? throw new UsageException("this command needs an operator's kit: pass --kit DIR or --config FILE, or set "
                + $"${Variable}. To create one, use fedactors provision issue --role operator."), isForNodes);

    public static ClusterConnection Open(string kit) => Open(InKit(kit, isForNodes: false), []);

    /// <param name="changes">The values of <c>--set</c> if the command accepts a node's kit; otherwise null.</param>
    public static ClusterConnection Open(string file, string[] given, string[]? changes = null)
    {
        file = ConfigurationFile.Require(file);
        ConfigSection? node = changes is not null && ConfigurationLoader.LoadPart(file, changes) is var part && part.HasValue("node") ? part : null;
        OperatorOptions settings = OperatorReader.Read(node ?? ConfigurationLoader.Load(file, changes ?? []));
        IReadOnlyList<string> seeds = given.Length > 0 ? [.. given.Select(KitSettings.RequireSeed)] : settings.Seeds;
        if (seeds.Count == 0)
        {
            throw new UsageException($"{file} does not list any seed nodes. Pass --seed https://HOST:PORT, or set "
                + "operator.seeds in that file.");
        }

        SiteKit kit = SiteKit.Load(settings.Kit);
        SeedProxy? proxy = SeedProxy.Of(settings.Proxy, Environment.GetEnvironmentVariable);
        var relay = new RelayClient(seeds, proxy, TimeProvider.System) { Kit = kit };
        var renewal = KitRenewal.Start(kit, relay, (text, isWarning) => ErrorLine.Warn(isWarning ? [text] : []));
        ErrorLine.Warn(kit.Warnings(DateTimeOffset.UtcNow));
        try
        {
            var transport = new PeerTransport(new SiteCredentials(kit), proxy: proxy) { Waiting = ErrorLine.WarnOnce };
            return new ClusterConnection(transport, seeds)
            {
                Relay = relay with { Waiting = ErrorLine.WarnOnce },
                Renewal = renewal,
                Python = settings.Python,
                Identity = kit.Identity,
                Signer = new(kit, settings.Project),
                Site = node is not null && kit.Identity.Role == PeerRole.Node ? SiteRecords.Read(file, changes!) : null,
            };
        }
        catch
        {
            renewal.Dispose();
            throw;
        }
    }

    public SeedPage Page() => new(_transport, _seeds);

    /// <summary>Returns the status of the first seed node that answers.</summary>
    public SeedStatus Status()
    {
        try
        {
            return AskStatus();
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.CertificateExpired)
        {
            // The seed node may have started after the kit was opened, as under `up`.
            Renewal?.RefreshAsync(default).GetAwaiter().GetResult();
            return AskStatus();
        }
    }

    /// <summary>Sends a request, trying the leader first because it has the most complete state.</summary>
    public TAnswer Ask<TAnswer>(Func<SeedClient, Task<TAnswer>> question)
    {
        // A site may not read the status.
        IEnumerable<string> leader = Site is null ? Leader() : [];
        return Wait(question(new SeedClient(_transport, [.. leader.Concat(_seeds).Distinct(StringComparer.OrdinalIgnoreCase)])));
    }

    /// <summary>Sends a request that every seed node can answer.</summary>
    public TAnswer AskAny<TAnswer>(Func<SeedClient, Task<TAnswer>> question) =>
        Wait(question(new SeedClient(_transport, _seeds)));

    /// <summary>
    /// Returns the leader's status, or the status of the first seed node that answers if that node knows of no leader.
    /// </summary>
    public SeedStatus LeaderStatus() => Status() is var first && first is { Run: null, LeaderAddress: not null } ? Ask(client => client.StatusAsync()) : first;

    /// <summary>
    /// Returns the run named by <c>--run</c>. Without that option, returns the queue's current run, or its newest run if there
    /// is no current run.
    /// </summary>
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

        return status.Run?.RunId
            ?? Ask(client => client.RunsAsync(new RunFilter { Limit = 1000 })).LastOrDefault(run => !run.IsConcurrent)?.RunId
            ?? throw new UsageException("the cluster has no run yet in its queue. Start one with `fedactors start FILE.conf`, or "
                + "name a concurrent run with --run.");
    }

    /// <summary>Submits a run, either to the queue or to start immediately as a concurrent run.</summary>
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
                $"seed node {earlier.Seed} runs an earlier release ({earlier.Software}), which supports only one run at a time. "
                + "Upgrade the seed nodes, or remove --now to queue the run.");
        }

        using var upload = new RunUpload(this, Python);
        run = upload.Prepare(run);
        FederationOptions signed = Signer.Sign(run, this);
        upload.Send(run);
        return RunSubmission.Send(
            signed, settings => Ask(client => isConcurrent ? client.StartNowAsync(settings) : client.StartAsync(settings)),
            withoutCode: () => Signer.Sign(run with { Model = run.Model with { Code = null } }, this));
    }

    public void Dispose()
    {
        Renewal?.Dispose();
        _transport.Dispose();
    }

    private SeedStatus AskStatus()
    {
        (Uri seed, SeedStatus status) = AskAny(client => client.LocatedStatusAsync());
        _answered = new(seed, status, Stopwatch.GetTimestamp());
        return status;
    }

    /// <summary>
    /// Returns the addresses at which the leader may be. Its own address can be one that only its network reaches.
    /// </summary>
    private string[] Leader()
    {
        if (_answered is not (_, { LeaderAddress: not null }, var at) || Stopwatch.GetElapsedTime(at) >= LeaderKnownFor)
        {
            Status();
        }

        (Uri seed, SeedStatus status, _) = _answered!;
        return status.LeaderAddress is not { } advertised ? []
            : status.Leader == status.Seed ? [seed.Text(), advertised]
            : [advertised, .. _seeds.Where(other => other != seed.Text())];
    }

    public static string InKit(string directory, bool isForNodes)
    {
        foreach (PeerRole role in (PeerRole[])[PeerRole.Operator, PeerRole.Seed, .. isForNodes ? [PeerRole.Node] : Array.Empty<PeerRole>()])
        {
            string file = Path.Combine(directory, KitDirectory.ConfigurationFile(role));
            if (File.Exists(file))
            {
                return file;
            }
        }

        throw new UsageException($"{directory} is not the kit of an operator or a seed node: it has neither operator.conf nor "
            + "seed.conf. To create one, use fedactors provision issue --role operator.");
    }

    private static TAnswer Wait<TAnswer>(Task<TAnswer> answer) => answer.GetAwaiter().GetResult();
}

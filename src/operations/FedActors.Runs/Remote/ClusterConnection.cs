using System.Diagnostics;
using FedActors.Network.Joining;

namespace FedActors.Runs.Remote;

/// <summary>A kit, and the seed nodes that it reaches. Thread-safe.</summary>
internal sealed class ClusterConnection : IDisposable
{
    private static readonly TimeSpan LeaderKnownFor = TimeSpan.FromSeconds(1);

    private readonly PeerTransport _transport;
    private readonly IReadOnlyList<string> _seeds;
    private volatile StatusAnswer? _answered;

    private ClusterConnection(PeerTransport transport, IReadOnlyList<string> seeds) =>
        (_transport, _seeds, Module) = (transport, seeds, new TabularClient(this));

    /// <summary>The identity in the kit's certificate.</summary>
    public required PeerIdentity Identity { get; init; }

    public required RunSigner Signer { get; init; }

    public IClusterModule Module { get; }

    /// <summary>The site's records if the configuration belongs to a node; otherwise null.</summary>
    public SiteRecords? Site { get; private init; }

    public required RelayClient Relay { get; init; }

    /// <summary>Receives the messages of all operations on this connection.</summary>
    public required MessageSink Messages { get; init; }

    /// <summary>The kit's default for <c>trainer.python</c>, or null.</summary>
    public string? Python { get; private init; }

    private KitRenewal? Renewal { get; init; }

    /// <summary>Opens the kit of an operator or a seed node.</summary>
    public static ClusterConnection OpenKit(string directory, MessageSink messages) =>
        Open(FindFileInKit(directory, acceptsNodes: false), seeds: [], nodeSettings: null, messages);

    /// <summary>Opens a kit by its configuration file. It connects only if the kit is due for a check for renewals.</summary>
    /// <param name="seeds">Addresses to use instead of those in the file.</param>
    /// <param name="nodeSettings">Changes to the file if a node's kit is accepted too; otherwise null.</param>
    public static ClusterConnection Open(string file, string[] seeds, string[]? nodeSettings, MessageSink messages)
    {
        ConfigSection? node = nodeSettings is null ? null : FindNodeSettings(file, nodeSettings);
        OperatorOptions settings = OperatorReader.Read(node ?? ConfigurationLoader.Load(file, nodeSettings ?? []));
        IReadOnlyList<string> addresses = seeds is [] ? settings.Seeds : [.. seeds.Select(KitSettings.RequireSeed)];
        if (addresses.Count == 0)
        {
            throw new UsageException($"{file} does not list any seed nodes. Pass --seed https://HOST:PORT, or set "
                + "operator.seeds in that file.");
        }

        SiteKit kit = SiteKit.Load(settings.Kit);
        SeedProxy? proxy = SeedProxy.Of(settings.Proxy, Environment.GetEnvironmentVariable);
        var relay = new RelayClient(addresses, proxy, TimeProvider.System) { Kit = kit };
        var renewal = KitRenewal.Start(kit, relay, (text, isWarning) => messages.WarnAll(isWarning ? [text] : []));
        messages.WarnAll(kit.Warnings(DateTimeOffset.UtcNow));
        try
        {
            var transport = new PeerTransport(new SiteCredentials(kit), proxy: proxy) { Waiting = messages.WarnOnce };
            return new ClusterConnection(transport, addresses)
            {
                Relay = relay with { Waiting = messages.WarnOnce },
                Renewal = renewal,
                Messages = messages,
                Python = settings.Python,
                Identity = kit.Identity,
                Signer = new(kit, settings.Project),
                Site = node is not null && kit.Identity.Role == PeerRole.Node ? SiteRecords.Read(file, nodeSettings!) : null,
            };
        }
        catch
        {
            renewal.Dispose();
            throw;
        }
    }

    /// <summary>Returns the path of a kit's configuration file.</summary>
    public static string FindFileInKit(string directory, bool acceptsNodes)
    {
        PeerRole[] roles = acceptsNodes ? [PeerRole.Operator, PeerRole.Seed, PeerRole.Node] : [PeerRole.Operator, PeerRole.Seed];
        string[] files = [.. roles.Select(role => Path.Combine(directory, KitDirectory.ConfigurationFile(role)))];
        if (files.FirstOrDefault(File.Exists) is { } file)
        {
            return file;
        }

        string inner = Path.Combine(directory, "kits", "operator");
        string advice = Directory.Exists(inner) ? $"Did you mean --kit {inner}?" : KitDirectory.HowToCreate;
        throw new UsageException(
            $"{directory} is not the kit of an operator or a seed node: it has neither operator.conf nor seed.conf. {advice}");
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
        IEnumerable<string> leader = Site is null ? FindLeader() : [];
        return Wait(question(new SeedClient(_transport, [.. leader.Concat(_seeds).Distinct(StringComparer.OrdinalIgnoreCase)])));
    }

    /// <summary>Like <see cref="Ask"/>, but outlasts a failover. Sending the request twice must do no harm.</summary>
    public TAnswer AskPatiently<TAnswer>(Func<SeedClient, Task<TAnswer>> question, CancellationToken cancellation) =>
        Retry(() => Ask(question), cancellation);

    /// <summary>Repeats a step through an outage.</summary>
    public TAnswer Retry<TAnswer>(Func<TAnswer> step, CancellationToken cancellation) =>
        new ClusterPoller(Messages).Retry(step, IsNoOutage, cancellation);

    /// <summary>Sends a request that every seed node can answer.</summary>
    public TAnswer AskAny<TAnswer>(Func<SeedClient, Task<TAnswer>> question) =>
        Wait(question(new SeedClient(_transport, _seeds)));

    /// <summary>
    /// Returns the leader's status, or the status of the first seed node that answers if that node knows of no leader.
    /// </summary>
    public SeedStatus LeaderStatus()
    {
        SeedStatus first = Status();
        return first is { Run: null, LeaderAddress: not null } ? RequireProtocol(Ask(client => client.StatusAsync())) : first;
    }

    /// <summary>While seed nodes are upgraded, a standby can pass the version check although its leader would not.</summary>
    /// <exception cref="MalformedInputException">The leader speaks another protocol version.</exception>
    public void RequireUpgradedLeader()
    {
        SeedStatus status = FindRecentAnswer().Status;
        if (status.LeaderAddress is not null && status.Leader != status.Seed)
        {
            RequireProtocol(Ask(client => client.StatusAsync()));
        }
    }

    public void Dispose()
    {
        Renewal?.Dispose();
        _transport.Dispose();
    }

    /// <summary>Waiting mends no wrong address, and a command waits for a run's end only if it is told to.</summary>
    private bool IsNoOutage(Exception error) =>
        (error is NoSeedException && _answered is null) || Reply.IsPending(error);

    private SeedStatus AskStatus()
    {
        (Uri seed, SeedStatus status) = AskAny(client => client.LocatedStatusAsync());
        _answered = new(seed, RequireProtocol(status), Stopwatch.GetTimestamp());
        return status;
    }

    private static SeedStatus RequireProtocol(SeedStatus status)
    {
        ProtocolVersion.RequireSame(status.Seed, status.Software, status.Protocol);
        return status;
    }

    private StatusAnswer FindRecentAnswer()
    {
        if (_answered is not { Status.LeaderAddress: not null } known || Stopwatch.GetElapsedTime(known.At) >= LeaderKnownFor)
        {
            Status();
        }

        return _answered!;
    }

    /// <summary>
    /// Returns the addresses at which the leader may be. Its own address can be one that only its network reaches.
    /// </summary>
    private string[] FindLeader()
    {
        (Uri seed, SeedStatus status, _) = FindRecentAnswer();
        if (status.LeaderAddress is not { } advertised)
        {
            return [];
        }

        bool isAnsweredByLeader = status.Leader == status.Seed;
        return isAnsweredByLeader ? [seed.Text(), advertised] : [advertised, .. _seeds.Where(other => other != seed.Text())];
    }

    /// <summary>Returns the file's settings if it configures a node; otherwise null.</summary>
    private static ConfigSection? FindNodeSettings(string file, string[] changes)
    {
        ConfigSection root = ConfigurationLoader.LoadPart(file, changes);
        return root.HasValue("node") ? root : null;
    }

    private static TAnswer Wait<TAnswer>(Task<TAnswer> answer) => answer.GetAwaiter().GetResult();

    /// <param name="At">The timestamp of the answer.</param>
    private sealed record StatusAnswer(Uri Seed, SeedStatus Status, long At);
}

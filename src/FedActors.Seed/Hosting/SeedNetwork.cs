using System.Net;
using System.Text.RegularExpressions;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Seed.Hosting;

internal sealed partial class SeedNetwork : IDisposable
{
    private readonly SeedServer _server;
    private readonly NetworkMetrics _metrics;
    private readonly BlobEndpoint _blobs;

    private SeedNetwork(SeedOptions options, StoreConnection store, SiteKit kit, SeedView view, RunProgress queue, ILogger log)
    {
        TimeProvider time = TimeProvider.System;
        Tables = new TableRegistry(() => Sessions!.NotLeading, time)
        {
            MisfitReport = (node, flaw) => log.Event(LogLevel.Warning, "columns", $"{node} has ended: {flaw}", ("node", node), ("reason", flaw)),
        };
        Tables.Decisions.Changed = (node, sentence) => log.Event(LogLevel.Warning, "decision", sentence, ("node", node), ("reason", sentence));
        ServerLimits limits = options.Limits;
        _metrics = new NetworkMetrics();
        _blobs = new BlobEndpoint(store, _metrics) { IsWithheld = view.HoldsRawTotals };
        var board = new AssignedTasks();
        Spool = new UpdateSpool(Path.Combine(options.State, "spool"), options.Federation.Run.RunId, limits);
        Sessions = new SessionHub(store, board, Spool, limits, _metrics, time);
        queue.Sessions = Sessions;
        view.OwnRun = options.Federation;
        queue.Waiting = () => Tables.Waiting;
        Sessions.Knocked = Tables.Knock;
        UploadBytesMax = limits.UploadBytesMax;
        ChunkBytesMax = limits.ChunkBytesMax;
        EnclosedBytesMax = limits.EnclosedBytesMax;
        _server = new SeedServer(new SeedServerOptions
        {
            Endpoints = [IPEndPoint.Parse(options.Listen)],
            Kit = kit,
            Sessions = Sessions,
            Blobs = _blobs,
            Updates = new UpdateEndpoint(Spool, board, Sessions, limits, _metrics, time),
            Admin = new AdminEndpoint(view) { Tables = Tables, Uploads = Path.Combine(options.State, "cache") },
            Routes = new PageEndpoint(new Page.PageSource(view, queue.Sites, kit, time)).Map,
            Limits = limits,
            Metrics = _metrics,
            Log = new NetworkLog(log),
            Time = time,
        });
        view.Watchers = () => _server.Watchers;
        _metrics.Watch(view.Status);
    }

    public SessionHub Sessions { get; }

    public TableRegistry Tables { get; }

    public UpdateSpool Spool { get; }

    /// <summary>Where nodes and seeds reach this one.</summary>
    public string Address { get; private set; } = "";

    public string Listening { get; private set; } = "";

    private long UploadBytesMax { get; }

    private long ChunkBytesMax { get; }

    private int EnclosedBytesMax { get; }

    /// <summary>Starts to listen; nodes are told that no leader is known yet.</summary>
    public static SeedNetwork Start(SeedOptions options, StoreConnection store, SiteKit kit, SeedView view, RunProgress queue, ILogger log)
    {
        var network = new SeedNetwork(options, store, kit, view, queue, log);
        network._server.StartAsync().GetAwaiter().GetResult();
        IPEndPoint endpoint = network._server.Endpoints[0];
        network.Listening = $"{endpoint}";
        network.Address = SeedAddress.Of(options, kit.Certificate, endpoint);
        return network;
    }

    public void Lead(AggregatorHost led, FederationOptions federation, IReadOnlyList<string> seeds, SeedTask task)
    {
        RunOptions run = federation.Run;
        ModelShape shape = task.Shape;
        Sessions.Lead(new LeaderTerms
        {
            Aggregator = led.Actor,
            Receipts = led.Receipts,
            MembersMin = run.MembersMin,
            Refusal = ScoresRun.Of(run.RunId) is not null ? Tables.RefusalOfScores : SumsRun.RunOf(run.RunId) is null ? null : Tables.RefusalOf,
            Description = () => Tables.DescriptionDigest,
            Shape = shape,
            Compression = run.Local.Compression,
            IsMasked = run.Encryption is not null,
            IsEncrypted = run.Encryption?.Kind == SecAggKind.Paillier
                || (run.Encryption is not null && run.Privacy is { AdaptiveClip.Enabled: true } or { Noise: NoiseKind.Skellam }),
            NamesStrategy = run.Local.Strategy is not null || (run.Versions is { } versions && (versions.Mixes || run.Encryption is not null)),
            StalenessMax = run.LatenessMax,
            Welcome = new WelcomeTerms
            {
                Version = 1,
                Client = default,
                Incarnation = default,
                Epoch = led.Epoch,
                RunId = run.RunId,
                Tensors = [],
                Seeds = [Address, .. seeds.Where(seed => seed != Address)],
                Rest = task.Rest,
                Kept = task.Kept,
                Design = federation.DrawsUpdates ? null : federation.Model.Design,
                HeartbeatMilliseconds = (int)federation.Clients.HeartbeatInterval.TotalMilliseconds,
                UploadBytesMax = UploadBytesMax,
                ChunkBytesMax = ChunkBytesMax,
                EnclosedBytesMax = EnclosedBytesMax,
                UpdateDtype = run.Local.Compression.PlainValues == ValueCode.Float16 ? "float16" : "float32",
            }.Describing(shape, task.Strategy),
        });
    }

    /// <summary>A model that nodes are asked to train next: a short one goes with their tasks.</summary>
    public void Choose(Sha256Digest digest, ModelVector model)
    {
        if ((long)model.Dimension * sizeof(float) > EnclosedBody.BytesMax)
        {
            Sessions.Enclose(digest, default);
            return;
        }

        var image = new SafetensorsImage(model.Shape, ValueCode.Float32);
        var file = new byte[image.Length];
        image.CopyTo(model.Values, 0, file);
        Sessions.Enclose(digest, file);
    }

    /// <summary>A step that nodes which have the model before may fetch in the place of the next one.</summary>
    public void Offer(Sha256Digest before, Sha256Digest next, CodedUpdate step) => _blobs.Offer(before, next, step);

    public string NameOf(ClientId client) => Sessions.NameOf(client) ?? $"{client}";

    /// <summary>A sentence of the run's machines, which know sites by number, with the names by which operators know them.</summary>
    public string WithNames(string sentence) =>
        NumberedSite().Replace(sentence, match => Sessions.NameOf(new ClientId(int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture))) ?? match.Value);

    /// <summary>Tells the seeds that watch this one that it stops; returns whether there are any.</summary>
    public bool PartFromSeeds() => _server.PartFromSeeds();

    /// <summary>Tells everybody that this seed stops, and who leads now where that is known, and closes.</summary>
    public void Stop(string? successor = null) => _server.StopAsync(successor).GetAwaiter().GetResult();

    public void Dispose()
    {
        _server.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _metrics.Dispose();
    }

    [GeneratedRegex(@"(?<![\w-])client-([0-9]{1,6})\b")]
    private static partial Regex NumberedSite();
}

internal static class SeedAddress
{
    /// <summary>The address that is configured, or the first host of the certificate with the port that is listened on.</summary>
    /// <exception cref="MalformedInputException">The certificate is not good for that host, so that nobody could connect.</exception>
    public static string Of(SeedOptions options, X509Certificate2 certificate, IPEndPoint listening)
    {
        string[] hosts = Hosts(certificate);
        if (options.Advertise is not { } address)
        {
            return hosts.Length > 0
                ? $"https://{(hosts[0].Contains(':', StringComparison.Ordinal) ? $"[{hosts[0]}]" : hosts[0])}:{listening.Port}"
                : throw new MalformedInputException("seed-node.advertise",
                    "it is not set, and the certificate names no host. Issue the seed's kit with the host names that nodes dial (fedactors provision issue --host NAME).");
        }

        string host = new Uri(address).IdnHost;
        return hosts.Contains(host, StringComparer.OrdinalIgnoreCase)
            ? address
            : throw new MalformedInputException("seed-node.advertise",
                $"it is {address}, but the certificate is for {string.Join(", ", hosts)}: nodes would refuse to connect. Use one of these, or issue the kit with --host {host}.");
    }

    private static string[] Hosts(X509Certificate2 certificate) =>
    [
        .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString()))),
    ];
}

using System.Diagnostics.Metrics;

namespace FedActors.Network.Server;

/// <summary>
/// The network metrics of a seed node, available to dotnet-counters and OpenTelemetry under <see cref="MeterName"/>.
/// </summary>
internal sealed class NetworkMetrics : IDisposable
{
    public const string MeterName = "FedActors.Network";

    private readonly Meter _meter;
    private readonly Counter<long> _refusals;
    private readonly Counter<long> _received;
    private readonly Counter<long> _sent;
    private readonly UpDownCounter<long> _sessions;
    private readonly ConcurrentDictionary<string, long> _refused = new(StringComparer.Ordinal);
    private long _receivedBytes;
    private long _sentBytes;

    public NetworkMetrics(string meter = MeterName)
    {
        _meter = new Meter(meter);
        _refusals = _meter.CreateCounter<long>("fedactors.refusals", description: "Requests, frames and sessions that were refused, by reason.");
        _received = _meter.CreateCounter<long>("fedactors.update.bytes", "By", "Bytes of updates received.");
        _sent = _meter.CreateCounter<long>("fedactors.blob.bytes", "By", "Bytes of blobs sent.");
        _sessions = _meter.CreateUpDownCounter<long>("fedactors.sessions", description: "Nodes connected.");
    }

    public long ReceivedBytes => Interlocked.Read(ref _receivedBytes);

    public long SentBytes => Interlocked.Read(ref _sentBytes);

    public IReadOnlyList<KeyValuePair<string, long>> Refusals => [.. _refused.OrderBy(refused => refused.Key, StringComparer.Ordinal)];

    /// <summary>Adds gauges for the state of the seed node and its runs.</summary>
    public void Watch(Func<SeedStatus> status)
    {
        // Skip the sessions gauge, because sessions already have their own counter.
        foreach ((StateFigure figure, int i) in StateFigure.Of(status()).Select((figure, i) => (figure, i)).Where(each => each.figure.Name != "sessions"))
        {
            _meter.CreateObservableGauge(
                $"fedactors.{figure.Name}", () => StateFigure.Of(status())[i].Value is { } value ? [new Measurement<double>(value)] : Array.Empty<Measurement<double>>(), description: figure.Help);
        }

        foreach (RunFigure figure in RunFigure.All)
        {
            _meter.CreateObservableGauge(
                $"fedactors.{figure.Name}",
                () => (status().Runs ?? []).Where(run => figure.Of(run) is not null)
                    .Select(run => new Measurement<double>(figure.Of(run)!.Value, new KeyValuePair<string, object?>("run", run.RunId))),
                description: figure.Help);
        }
    }

    public void Refused(string reason)
    {
        _refusals.Add(1, new KeyValuePair<string, object?>("reason", reason));
        _refused.AddOrUpdate(reason, 1, (_, count) => count + 1);
    }

    public void Received(long bytes)
    {
        _received.Add(bytes);
        Interlocked.Add(ref _receivedBytes, bytes);
    }

    public void Sent(long bytes)
    {
        _sent.Add(bytes);
        Interlocked.Add(ref _sentBytes, bytes);
    }

    /// <summary>Records that a session started (+1) or ended (-1).</summary>
    public void Sessions(int change) => _sessions.Add(change);

    public void Dispose() => _meter.Dispose();
}

using Microsoft.Extensions.Logging;

namespace FedActors.Network.Server;

/// <summary>
/// Counts every refusal in a metric and logs it as a structured line. Lines are rate-limited so that a peer cannot flood the
/// log, and untrusted text is truncated and stripped of control characters.
/// </summary>
internal sealed partial class RefusalLog(ILogger log, NetworkMetrics metrics, ServerLimits limits, TimeProvider time)
{
    private const int TextMax = 300;

    private readonly TokenBucket _lines = new(limits.RefusalLinesPerSecond, limits.RefusalLinesPerSecond, time);
    private readonly ConcurrentDictionary<ClientId, (long Count, string? Last)> _ofNodes = new();
    private readonly ConcurrentDictionary<ClientId, bool> _loggedVersions = new();
    private long _unsaid, _unsaidRoutine;

    /// <summary>Returns the number of a node's non-routine refusals and the reason for the last one.</summary>
    public (long Count, string? Last) Of(ClientId node) => _ofNodes.GetValueOrDefault(node);

    /// <summary>Records a refusal.</summary>
    /// <param name="who">The refused peer; null if unknown.</param>
    /// <param name="what">The request's method and path, or the channel on which the frame arrived.</param>
    /// <param name="reason">The stable reason code.</param>
    public void Note(PeerIdentity? who, string what, string reason, string detail, bool isRoutine = false)
    {
        isRoutine |= Reasons.IsOrdinary(reason);
        metrics.Refused(reason);
        if (who?.Client is { } node && !isRoutine)
        {
            string last = $"{reason}: {Plain(detail)}";
            _ofNodes.AddOrUpdate(node, (1, last), (_, known) => (known.Count + 1, last));
        }

        // A node of another release asks again and again until somebody upgrades it, so one line must do.
        ClientId? ofOtherRelease = reason == Reasons.UnsupportedVersion ? who?.Client : null;
        if (ofOtherRelease is { } logged && _loggedVersions.ContainsKey(logged))
        {
            return;
        }

        if (_lines.Take(1) != TimeSpan.Zero)
        {
            Interlocked.Increment(ref isRoutine ? ref _unsaidRoutine : ref _unsaid);
            return;
        }

        // A node's first requests arrive together.
        if (ofOtherRelease is { } first && !_loggedVersions.TryAdd(first, true))
        {
            return;
        }

        LogCount(ref _unsaid, LogLevel.Warning);
        LogCount(ref _unsaidRoutine, LogLevel.Information);
        Refused(log, isRoutine ? LogLevel.Information : LogLevel.Warning, reason, who?.Role.ToString() ?? "somebody", who?.Name ?? "unknown", Plain(what), Plain(detail));
    }

    /// <summary>Forgets the refusals of a node's earlier process, if they were for its version.</summary>
    public void ForgetVersion(ClientId node)
    {
        if (_loggedVersions.TryRemove(node, out _))
        {
            _ofNodes.TryRemove(node, out _);
        }
    }

    /// <summary>Logs an internal error.</summary>
    public void Failed(string what, Exception error) => Broke(log, Plain(what), error);

    private void LogCount(ref long counter, LogLevel level)
    {
        long count = Interlocked.Exchange(ref counter, 0);
        if (count > 0)
        {
            Unsaid(log, level, count);
        }
    }

    private static string Plain(string text) => ShownText.OneLine(text, TextMax, '?');

    [LoggerMessage(EventId = 1, Message = "Refused {Reason}: {Role} {Name} {What}: {Detail}")]
    private static partial void Refused(ILogger log, LogLevel level, string reason, string role, string name, string what, string detail);

    [LoggerMessage(EventId = 2, Message = "{Count} more refusals were counted but not logged individually")]
    private static partial void Unsaid(ILogger log, LogLevel level, long count);

    [LoggerMessage(3, LogLevel.Error, "Failed at {What}")]
    private static partial void Broke(ILogger log, string what, Exception error);
}

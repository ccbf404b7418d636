using System.Text.Json.Nodes;

namespace FedActors.Node.Exit;

/// <summary>Tells the exit that a session's updates are sums of statistics, which the site's log shows as values.</summary>
/// <param name="kind">See <see cref="SiteLogEntry.Kind"/>.</param>
/// <param name="needsMasks">Whether the values have small cells, so that they may leave only under masks.</param>
internal sealed class SumRelease(string kind, string summary, bool needsMasks)
{
    /// <summary>The kind of the answers to the queries of analyses.</summary>
    public const string AnswerKind = "sums";

    private readonly TaskCompletionSource _declined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile JsonNode? _values;

    public string Kind => kind;

    public string Summary => summary;

    public bool NeedsMasks => needsMasks;

    /// <summary>The values of the part that was made last.</summary>
    public JsonNode? Values { get => _values; set => _values = value; }

    /// <summary>Completes if the site's policy declines a task of the session.</summary>
    public Task Declined => _declined.Task;

    public void Decline() => _declined.TrySetResult();
}

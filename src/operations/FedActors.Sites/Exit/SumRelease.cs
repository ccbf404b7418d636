using System.Text.Json.Nodes;

namespace FedActors.Sites.Exit;

/// <summary>Identifies a session's updates as sums of statistics, whose values are written to the site's log.</summary>
/// <param name="kind">See <see cref="SiteLogEntry.Kind"/>.</param>
/// <param name="needsMasks">
/// Whether the values can contain small counts and may therefore be sent only with secure aggregation.
/// </param>
internal sealed class SumRelease(string kind, string summary, bool needsMasks)
{
    /// <summary>The log entry kind for answers to analysis queries.</summary>
    public const string AnswerKind = "sums";

    private readonly TaskCompletionSource _declined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile JsonNode? _values;

    public string Kind => kind;

    public string Summary => summary;

    public bool NeedsMasks => needsMasks;

    /// <summary>The values of the most recently computed contribution.</summary>
    public JsonNode? Values { get => _values; set => _values = value; }

    /// <summary>The <see cref="SiteLogEntry.Contents"/> of the most recently computed answer.</summary>
    public string[]? Contents { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>
    /// Whether the most recent contribution is a histogram for training boosted trees. Histograms are logged in blocks.
    /// </summary>
    public bool IsHistogram { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Completes if the site's policy declines a task of the session.</summary>
    public Task Declined => _declined.Task;

    /// <summary>Notes what the answer with these parts holds.</summary>
    public void Describe(SiteRun part, params IEnumerable<SumLayout> answer) =>
        Contents = DisclosureList.ListFor(answer, needsMasks, part.Request?.Allowed ?? SiteMetrics.All);

    public void Decline() => _declined.TrySetResult();
}

using System.Text.RegularExpressions;

namespace FedActors.Sites.Exit;

/// <summary>
/// Rebuilds each outgoing session message from an allowlist of fields that the site's policy permits. Unlisted fields are
/// dropped, and an unlisted message type is an error.
/// </summary>
internal static partial class Outbound
{
    /// <param name="metrics">The metrics that the site may disclose, based on the site's row count.</param>
    public static AggregatorMessage Of(AggregatorMessage message, MetricsPolicy metrics) => message switch
    {
        AggregatorMessage.Hello hello => new AggregatorMessage.Hello(metrics.Release(hello.Examples), hello.Working,
            Of(hello.Capabilities, hello.Examples, metrics)) { IsTransferring = hello.IsTransferring },
        AggregatorMessage.Goodbye => new AggregatorMessage.Goodbye(),
        AggregatorMessage.TaskAccepted accepted => new AggregatorMessage.TaskAccepted(accepted.Key),
        AggregatorMessage.TaskDeclined declined =>
            new AggregatorMessage.TaskDeclined(declined.Key, WithoutException(declined.Reason))
            {
                IsSpent = declined.IsSpent, OpenedSums = declined.OpenedSums, LacksMemory = declined.LacksMemory,
                LacksExamples = declined.LacksExamples, Excess = declined.Excess,
            },
        AggregatorMessage.Secured secured => new AggregatorMessage.Secured(secured.Key, secured.Reply),
        AggregatorMessage.UpdateReady ready => new AggregatorMessage.UpdateReady(ready.Key, Of(ready.Note, metrics)),
        _ => throw new InvariantBrokenException($"The site's outbound filter has no rule for {message.GetType().Name}."),
    };

    /// <summary>
    /// Filters an update's metadata. The client has already bounded the values and added noise according to the same policy,
    /// because the signed receipt must cover the values as sent.
    /// </summary>
    public static UpdateNote Of(UpdateNote note, MetricsPolicy metrics) => new(
        note.Body,
        metrics.Release(note.Examples),
        metrics.Allows(SiteMetrics.Steps) ? note.Steps : 0,
        metrics.Allows(SiteMetrics.TrainLoss) ? note.TrainLoss : null,
        metrics.Allows(SiteMetrics.GlobalLoss) ? note.GlobalLoss : null,
        metrics.Allows(SiteMetrics.GlobalAccuracy) ? note.GlobalAccuracy : null,
        note.WithinClip,
        note.Seal,
        note.Score is { } score && metrics.Allows(score.By.IsMoreBetter() ? SiteMetrics.TestAccuracy : SiteMetrics.TestLoss)
            ? new SiteScore(score.By, score.Value) : null)
    {
        Metrics = note.Metrics?.Where(metric => metrics.Allows(metric) || IsMaskedSize(metric)).OrNull(),
        Check = note.Check,
        HoldsSums = note.HoldsSums,
        IsAdaptive = note.IsAdaptive && metrics.Allows(SiteMetrics.Steps),
        Limit = metrics.Release(note.Limit),
        InputTag = note.InputTag,
        HasMetricProblem = note.HasMetricProblem && metrics.Allows(SiteMetrics.NamedMetrics),
    };

    /// <summary>Whether this is only the name of a size that the client has put under the masks, as the policy allowed.</summary>
    private static bool IsMaskedSize(NamedMetric metric) => SizeMetrics.Includes(metric) && metric is { Total: 0, Count: 0 };

    private static Capabilities? Of(Capabilities? claims, long examples, MetricsPolicy metrics)
    {
        if (claims is null)
        {
            return null;
        }

        long[]? perClass = metrics.Allows(SiteMetrics.Examples) ? claims.ExamplesPerClass?.ToArray() : null;
        SmallCells.Suppress(perClass, examples, metrics.CellMin);
        return new Capabilities(claims.Cores, claims.MemoryBytes, claims.Trainers, perClass, claims.DownloadBytesPerSecond,
            claims.UploadBytesPerSecond)
        {
            Classes = metrics.Allows(SiteMetrics.Columns) ? claims.Classes : null,
            Code = claims.Code,
            OtherVersions = claims.OtherVersions,
            UploadsMin = claims.UploadsMin,
            RefusesChangedSites = claims.RefusesChangedSites,
            PermitsChangedSites = claims.PermitsChangedSites,
            PermitsOwnSums = claims.PermitsOwnSums,
            SendsClassSums = claims.SendsClassSums,
            HasApprovedEpochs = claims.HasApprovedEpochs,
        };
    }

    /// <summary>
    /// Removes exception text from a failure reason, because an exception message, for example from a user-defined strategy,
    /// can quote a data row.
    /// </summary>
    private static string WithoutException(string reason) =>
        Exception().Match(reason) is { Success: true } found
            ? $"{found.Groups["what"].Value}; the node's own log has the reason." : reason;

    [GeneratedRegex(@"^(?<what>Training of \S+ in round [0-9]+ broke|the node failed): ")]
    private static partial Regex Exception();
}

using System.Text.RegularExpressions;

namespace FedActors.Node.Exit;

/// <summary>
/// Builds each session message again from the fields that a site's policy allows. A field that is not named here stays at the
/// site, and a message that is not named here is an error.
/// </summary>
internal static partial class Outbound
{
    /// <param name="metrics">What the site allows for as many rows as it has.</param>
    public static AggregatorMessage Of(AggregatorMessage message, MetricsPolicy metrics) => message switch
    {
        AggregatorMessage.Hello hello => new AggregatorMessage.Hello(metrics.Release(hello.Examples), hello.Working,
            Of(hello.Capabilities, hello.Examples, metrics)),
        AggregatorMessage.Goodbye => new AggregatorMessage.Goodbye(),
        AggregatorMessage.TaskAccepted accepted => new AggregatorMessage.TaskAccepted(accepted.Key),
        AggregatorMessage.TaskDeclined declined =>
            new AggregatorMessage.TaskDeclined(declined.Key, WithoutException(declined.Reason)),
        AggregatorMessage.Secured secured => new AggregatorMessage.Secured(secured.Key, secured.Reply),
        AggregatorMessage.UpdateReady ready => new AggregatorMessage.UpdateReady(ready.Key, Of(ready.Note, metrics)),
        _ => throw new InvariantBrokenException($"The exit has no rule for {message.GetType().Name}."),
    };

    /// <summary>
    /// The client has bounded and noised the figures by the same policy already, because its receipt signs them.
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
        Metrics = note.Metrics?.Where(metrics.Allows).OrNull(),
        HasMetricProblem = note.HasMetricProblem && metrics.Allows(SiteMetrics.NamedMetrics),
    };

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
            MasksMetrics = claims.MasksMetrics,
        };
    }

    /// <summary>An exception from outside the trainer, such as one of a user's strategy, may quote a row too.</summary>
    private static string WithoutException(string reason) =>
        Exception().Match(reason) is { Success: true } found
            ? $"{found.Groups["what"].Value}; the node's own log says why." : reason;

    [GeneratedRegex(@"^(?<what>Training of \S+ in round [0-9]+ broke|the client failed): ")]
    private static partial Regex Exception();
}

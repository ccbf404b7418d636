namespace FedActors.Export.Receivers;

internal static class RoundFigures
{
    public const string Updates = "updates";

    /// <summary>Returns the metrics that a round's record contains.</summary>
    public static News.Measured Of(ExportedRun run, RoundRecord record)
    {
        var figures = new List<Figure>(8);
        Add("accuracy", record.Metrics.Accuracy);
        Add("loss", record.Metrics.Loss);
        Add("seconds", (record.ClosedAt - record.StartedAt).TotalSeconds);
        Add(Updates, record.Accepted.Count);
        Add("stragglers", record.Stragglers.Count);
        Add("vanished", record.Dropouts.Count);
        Add("privacy_epsilon", record.Privacy?.Epsilon);
        if (record.Best is { } best)
        {
            Add($"best_{(best.Metric is { } metric ? NamedFigures.NameOf(metric.Name) : best.By.Name().Replace('-', '_'))}", best.Value);
        }

        if (record.Metrics.ValidationLoss is { } validated)
        {
            figures.Add(new Figure("validation_loss", validated) { RoundsBack = 1 });
        }

        int back = record.Metrics.TestedSites is null ? 0 : 1;
        figures.AddRange(NamedFigures.Of(record.Metrics.Named.Tested().ByLabel()).Select(figure => figure with { RoundsBack = back }));
        figures.AddRange(NamedFigures.Of(record.Metrics.Named.Trained().ByLabel()));

        DateTimeOffset at = run.IsVirtualTime ? TimeProvider.System.GetUtcNow() : DateTimeOffset.UnixEpoch.AddMicroseconds(record.ClosedAt.Microseconds);
        return new News.Measured(run, record.Round.Value, null, at, figures) { IsOfRecord = true };

        void Add(string name, double? value)
        {
            if (value is { } known)
            {
                figures.Add(new Figure(name, known));
            }
        }
    }
}

namespace FedActors.Reports.Pages;

/// <summary>The data that a report shows, captured when the run ended.</summary>
internal sealed record ReportContents
{
    public required RunSummary Summary { get; init; }

    /// <summary>One or two sentences that describe the run.</summary>
    public required string Description { get; init; }

    /// <summary>Whether times are simulated.</summary>
    public required bool IsVirtualTime { get; init; }

    /// <summary>The command that repeats or resumes the run; null if no single command does.</summary>
    public required string? Command { get; init; }

    /// <summary>The committed rounds in order.</summary>
    public required IReadOnlyList<ReportedRound> Rows { get; init; }

    public TimelineView? Timeline { get; init; }

    /// <inheritdoc cref="TrainingControl.ValidationEnd"/>
    public int? ValidationEnd { get; init; }

    /// <summary>The rows of <c>timeline.csv</c>, one for each task.</summary>
    public required IReadOnlyList<TimelineBar> Bars { get; init; }

    /// <summary>The number of timeline bars that were not recorded because the limit was reached.</summary>
    public long BarsLeftOut { get; init; }

    /// <summary>Attempts that failed, with the reason.</summary>
    public required IReadOnlyList<(int Round, int Attempt, string Reason)> Failures { get; init; }

    /// <summary>An SVG chart of how the data is divided among sites, or null if the run has no data.</summary>
    public string? PartitionSvg { get; init; }

    /// <summary>Collects the report's contents from the log of a finished run.</summary>
    public static ReportContents Of(
        RunOptions run, RunLog log, RunSummary summary, string description, string? command, bool isVirtualTime,
        string? partitionSvg) => new()
        {
            Summary = summary,
            Description = description,
            IsVirtualTime = isVirtualTime,
            Command = command,
            Rows = log.Rows,
            Bars = log.Bars,
            ValidationEnd = log.ValidationEnd,
            Timeline = run.Privacy?.Mechanism == PrivacyMechanism.Central ? TimelineView.Secret
                : new(log.Timeline.Snapshot(), site => log.HasRegions ? $"region {site}" : NameOf(summary, site)),
            BarsLeftOut = log.BarsLeftOut,
            Failures = log.Failures,
            PartitionSvg = partitionSvg,
        };

    private static string NameOf(RunSummary summary, int site) =>
        summary.Centres?.Rows.ElementAtOrDefault(site)?.Name ?? $"site {site}";
}

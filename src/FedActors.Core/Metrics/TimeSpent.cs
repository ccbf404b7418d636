namespace FedActors.Core.Metrics;

/// <summary>Where the time of a run's rounds went. The seconds are means over the sites, and the bytes are totals.</summary>
/// <param name="WaitingSeconds">The time in which a site was present without a task.</param>
internal sealed record TimeSpent(double TrainingSeconds, double TransferSeconds, double WaitingSeconds)
{
    /// <summary>The size of the models' values; null if the run has no links, or has not recorded it.</summary>
    public long? DownloadedBytes { get; init; }

    /// <inheritdoc cref="DownloadedBytes"/>
    public long? UploadedBytes { get; init; }

    [JsonIgnore]
    public double TotalSeconds => TrainingSeconds + TransferSeconds + WaitingSeconds;
}

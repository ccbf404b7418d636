namespace FedActors;

/// <summary>A committed round.</summary>
/// <remarks>Its lists of names are empty under client-level privacy, and if it asked more than 100 sites.</remarks>
public sealed class Round
{
    private readonly RoundRow _row;

    internal Round(RoundRow row) => _row = row;

    /// <summary>The round's number, from 1.</summary>
    public int Number => _row.Round;

    /// <summary>How long the round took. In simulation, this is virtual time.</summary>
    public TimeSpan Duration => _row.ClosedAt - _row.StartedAt;

    /// <summary>Which leader committed the round. The number grows with each failover.</summary>
    public long LeaderEpoch => _row.Epoch;

    /// <summary>The sites' mean loss while they trained; null if the run's protections withhold it.</summary>
    public double? TrainingLoss => _row.TrainLoss;

    /// <summary>The loss on the rows that the sites hold out to decide when to stop; null if the run has none.</summary>
    public double? ValidationLoss => _row.ValidationLoss;

    /// <summary>What your own code has reported, by name. The names from training begin with <c>train_</c>.</summary>
    public IReadOnlyDictionary<string, double> Metrics =>
        _row.NamedMetrics ?? System.Collections.ObjectModel.ReadOnlyDictionary<string, double>.Empty;

    /// <summary>The sites whose updates are in the round's model.</summary>
    public IReadOnlyList<string> Contributors => _row.Sites?.Counted ?? [];

    /// <summary>The sites that were still working when the round closed.</summary>
    public IReadOnlyList<string> Stragglers => _row.Sites?.Stragglers ?? [];

    /// <summary>The sites that were lost during the round, or declined their task.</summary>
    public IReadOnlyList<string> Dropouts => _row.Sites?.Dropouts ?? [];

    /// <summary>The sites whose updates were invalid.</summary>
    public IReadOnlyList<string> Refused => _row.Sites?.Refused ?? [];

    internal DateTimeOffset ClosedAt => _row.ClosedAt;

    /// <summary>Returns one line for a log.</summary>
    public override string ToString()
    {
        string loss = TrainingLoss is null ? "" : $", training loss {TrainingLoss:G4}";
        return $"round {Number}: {Figures.Count(_row.Accepted, "update")} of {_row.Asked}{loss}";
    }
}

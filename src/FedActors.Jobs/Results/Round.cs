namespace FedActors;

/// <summary>A committed round.</summary>
/// <remarks>Its lists of names are empty under client-level privacy, and if it asked more than 100 sites.</remarks>
public sealed class Round
{
    // Null in a round that a test has created.
    private readonly RoundRow? _row;

    /// <summary>Creates a round for a fake <see cref="IFederation"/>.</summary>
    public Round(int number) => Number = number;

    internal Round(RoundRow row)
    {
        (_row, Number, Duration, LeaderEpoch) = (row, row.Round, row.ClosedAt - row.StartedAt, row.Epoch);
        (TrainingLoss, ValidationLoss, Metrics) = (row.TrainLoss, row.ValidationLoss, row.NamedMetrics ?? Metrics);
        (Contributors, Stragglers) = (row.Sites?.Counted ?? [], row.Sites?.Stragglers ?? []);
        (ReturnedTo, HasFittedLayer) = (row.ReturnedTo, row.HasFittedLayer);
        (Dropouts, Refused) = (row.Sites?.Dropouts ?? [], row.Sites?.Refused ?? []);
    }

    /// <summary>The round's number, from 1.</summary>
    public int Number { get; }

    /// <summary>How long the round took. In simulation, this is virtual time.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>Which leader committed the round. The number grows with each failover.</summary>
    public long LeaderEpoch { get; init; }

    /// <summary>The sites' mean loss while they trained; null if the run's protections withhold it.</summary>
    public double? TrainingLoss { get; init; }

    /// <summary>The loss on the rows that the sites hold out to decide when to stop; null if the run has none.</summary>
    /// <remarks>It is also null in a round that lacks a site's loss, because means over different sites do not compare.</remarks>
    public double? ValidationLoss { get; init; }

    /// <summary>The round of the earlier model from which training continues; null if this round's own step stands.</summary>
    public int? ReturnedTo { get; init; }

    /// <summary>Whether the round has fitted the network's last layer to the sites' class sums, instead of training.</summary>
    public bool HasFittedLayer { get; init; }

    /// <summary>What your own code has reported, by name. The names from training begin with <c>train_</c>.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        System.Collections.ObjectModel.ReadOnlyDictionary<string, double>.Empty;

    /// <summary>The sites whose updates are in the round's model.</summary>
    public IReadOnlyList<string> Contributors { get; init; } = [];

    /// <summary>The sites that were still working when the round closed.</summary>
    /// <remarks>While the run goes on, these are all sites that missed the deadline. Its result tells them apart.</remarks>
    public IReadOnlyList<string> Stragglers { get; init; } = [];

    /// <summary>The sites that had not answered when the round closed, for a cause that the run cannot know.</summary>
    public IReadOnlyList<string> Silent { get; init; } = [];

    /// <summary>The sites that were lost during the round, or declined their task.</summary>
    /// <remarks>The run's result adds those that were lost since the previous round, and so got no task.</remarks>
    public IReadOnlyList<string> Dropouts { get; init; } = [];

    /// <summary>The sites whose updates were invalid.</summary>
    public IReadOnlyList<string> Refused { get; init; } = [];

    internal DateTimeOffset ClosedAt => _row!.ClosedAt;

    /// <summary>Lists the sites that missed the deadline, or whose outage began with this round, by their causes.</summary>
    internal Round Correct(IReadOnlyDictionary<string, SiteShare> sites)
    {
        if (_row?.Sites is null)
        {
            return this;
        }

        ILookup<IncidentKind, string> overdue =
            Stragglers.ToLookup(site => sites.GetValueOrDefault(site)?.ExplainOverdue(Number) ?? IncidentKind.Straggler);
        HashSet<string> listed = [.. Contributors, .. Stragglers, .. Dropouts, .. Refused];
        IEnumerable<string> ListUnasked(IncidentKind kind) => sites.Values
            .Where(site => !listed.Contains(site.Name) && site.Begins(kind, Number)).Select(site => site.Name);
        return new Round(_row)
        {
            Metrics = Metrics, Stragglers = [.. overdue[IncidentKind.Straggler]],
            Silent = [.. overdue[IncidentKind.Silent], .. ListUnasked(IncidentKind.Silent)],
            Dropouts = [.. Dropouts, .. overdue[IncidentKind.Dropout], .. ListUnasked(IncidentKind.Dropout)],
        };
    }

    /// <summary>Returns one line for a log.</summary>
    public override string ToString()
    {
        string loss = TrainingLoss is null ? "" : $", training loss {TrainingLoss:G4}";
        UpdateCount updates = _row is null
            ? new(Contributors.Count, Carried: 0, Contributors.Count + Stragglers.Count + Dropouts.Count + Refused.Count)
            : new(_row.Accepted - _row.Carried, _row.Carried, _row.Asked);
        string fitted = HasFittedLayer ? ", last layer fitted" : "";
        string back = ReturnedTo is null ? "" : $", back to the model of round {ReturnedTo}";
        return $"round {Number}: {updates.Describe()}{loss}{fitted}{back}";
    }
}

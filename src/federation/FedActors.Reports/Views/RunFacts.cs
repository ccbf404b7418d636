namespace FedActors.Reports.Views;

/// <summary>Everything that a host knows about a run at one moment. <see cref="RunView.Build"/> needs nothing else.</summary>
internal sealed record RunFacts(RunActivity Activity)
{
    /// <summary>The run's life-cycle record, which overrules the events; null if there is none.</summary>
    public RunRecord? Record { get; init; }

    /// <summary>Null in a single process and in the simulator, and if the caller needs only the result.</summary>
    public ClusterFacts? Cluster { get; init; }

    /// <summary>Null if the caller needs only the state, or if the run has no model.</summary>
    public ModelFacts? Model { get; init; }
}

/// <summary>What a seed node knows about a run's sites.</summary>
/// <param name="Options">The run's options, with its current quorum.</param>
internal sealed record ClusterFacts(FederationOptions Options)
{
    /// <summary>The sites that answer every query of an analysis; null until they are fixed, and for other runs.</summary>
    public IReadOnlyList<string>? Cohort { get; init; }

    /// <summary>The sites that a study cannot do without, if its others may change; otherwise null.</summary>
    public IReadOnlyList<string>? Core { get; init; }

    /// <summary>The decisions of the sites that have not accepted the run.</summary>
    public IReadOnlyList<SiteVerdict> Verdicts { get; init; } = [];

    /// <summary>The connected sites that are configured for another model.</summary>
    public IReadOnlyList<SiteProblem> Refusing { get; init; } = [];

    /// <summary>The connected sites that cannot be selected.</summary>
    public IReadOnlyList<SiteProblem> Unfit { get; init; } = [];

    /// <summary>The silent sites for which the rounds are waiting; null if there are none.</summary>
    public RunNotice.SilentSites? Awaited { get; init; }

    /// <summary>The latest boosting iteration; null unless the run trains trees.</summary>
    public IterationReport? Iteration { get; init; }

    /// <summary>Null unless the run is a contest whose pace is known.</summary>
    public TimeLeft? TimeLeft { get; init; }

    /// <summary>Null unless the run is a contest that has counted its rows.</summary>
    public RunCost? Cost { get; init; }

    /// <summary>The sites that have left the run.</summary>
    public IReadOnlyList<string> Departed { get; init; } = [];

    /// <summary>Null unless <c>up</c> runs the federation.</summary>
    public LocalNodes? LocalNodes { get; init; }
}

internal sealed record SiteProblem(string Site, string Reason);

/// <summary>What has been disclosed about a training run's exported model.</summary>
/// <param name="IsFinal">Whether the run has ended and no further score is expected.</param>
internal sealed record ModelFacts(ModelEvidence Evidence, ModelCard Card, bool IsFinal)
{
    /// <summary>The best available metrics of the model; null if there are none.</summary>
    public Measurement? Measured { get; init; }

    /// <summary>Returns the updates in the committed rounds; null if the caller needs no <see cref="ModelBasis"/>.</summary>
    public Func<CountedUpdates?> ReadCounted { get; init; } = () => null;

    /// <summary>Returns each input's share of the effect on the predictions, or null if it is unknown. That is slow.</summary>
    public Func<IReadOnlyList<ColumnShare>?> ListImportance { get; init; } = () => null;
}

/// <param name="Metrics">The scores. Their <see cref="ModelMetrics.Examples"/> is 0 if the number of rows is unknown.</param>
/// <param name="On">The rows that were scored: <c>test</c>, <c>train</c>, or null if that is unknown.</param>
/// <param name="Round">The round that produced the scored model.</param>
internal sealed record Measurement(ModelMetrics Metrics, string? On, int Round);

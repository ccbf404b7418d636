namespace FedActors.Seed.Runs;

/// <summary>A run that the leader has loaded.</summary>
internal sealed record PlannedRun(FederationOptions Options, IRunKind Kind)
{
    /// <summary>The run's model and strategy, if they have already been created.</summary>
    public SeedTask? Task { get; init; }

    /// <summary>Adjusts the quorum and cohort size. They are changed only in a region.</summary>
    public Func<RunOptions, RunOptions> Asking { get; init; } = run => run;

    /// <summary>In a region, the only step of the run.</summary>
    public (RunStep Name, Func<StepContext, IRunStep> Create)? OnlyStep { get; init; }

    /// <inheritdoc cref="IRunKind.Open"/>
    public Func<RunStep, IRunStep> Open(StepContext run) => OnlyStep is { } only ? _ => only.Create(run) : Kind.Open(run);

    public RunPlan ToPlan(Steering quorum, bool hasRounds) => new(OnlyStep is { } only ? [only.Name] : Kind.ListSteps(Options))
    {
        Sites = Options.RequiredSites,
        SitesMin = SitesMin(quorum, hasRounds),
        FewestSites = CountFewest(quorum),
        WaitMax = OnlyStep is null ? Options.Run.WaitMax : null,
        SetupWaitMax = Options.Run.SetupWaitMax,
        Population = Options.Run.Privacy?.Population,
        HasRounds = hasRounds,
        FollowsParent = OnlyStep is not null,
    };

    public int SitesMin(Steering quorum, bool hasRounds) => CountSitesMin(Options, Valid(quorum).ApplyTo(Options.Run), hasRounds);

    /// <param name="rounds">The run's rounds, with any change of the quorum.</param>
    public static int CountSitesMin(FederationOptions run, RunOptions rounds, bool hasRounds)
    {
        if (run.RequiredSites.Count > 0)
        {
            return run.RequiredSites.Count;
        }

        int masksMin = run is TrainingOptions ? Steering.MaskedMin(rounds) : 0;
        return Math.Max(Math.Max(rounds.MembersNeeded(hasRounds), rounds.UploadsMin), masksMin);
    }

    /// <summary>What a study's masks need depends on its sites' consent, so its first step reports that.</summary>
    public int? CountFewest(Steering quorum)
    {
        RunOptions run = Valid(quorum).ApplyTo(Options.SteeredRun);
        return Options.HasFixedSites ? null : ShortStart.CountFewest(run, Steering.MaskedMin(run));
    }

    /// <summary>Drops stored changes that have become invalid because the run's settings were corrected.</summary>
    public Steering Valid(Steering quorum) =>
        quorum.Validate(Options.SteeredRun) is null ? quorum : quorum with { UploadsMin = null, Pacing = null };
}

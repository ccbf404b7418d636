namespace FedActors.Seed.Runs;

/// <summary>A run that the leader has loaded.</summary>
internal sealed record PlannedRun(FederationOptions Options)
{
    /// <summary>The run's model and strategy, if they have already been created.</summary>
    public SeedTask? Task { get; init; }

    /// <summary>Adjusts the quorum and cohort size. They are changed only in a region.</summary>
    public Func<RunOptions, RunOptions> Asking { get; init; } = run => run;

    /// <summary>In a region, the only step of the run.</summary>
    public IRunStep? OnlyStep { get; init; }

    public RunPlan ToPlan(Steering quorum, bool hasRounds) => new(ListSteps())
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

    public int SitesMin(Steering quorum, bool hasRounds)
    {
        RunOptions run = Valid(quorum).ApplyTo(Options.Run);
        if (Options.RequiredSites.Count > 0)
        {
            return Options.RequiredSites.Count;
        }

        int masksMin = Options is TrainingOptions ? Steering.MaskedMin(run) : 0;
        return Math.Max(Math.Max(run.MembersNeeded(hasRounds), run.UploadsMin), masksMin);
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

    private IReadOnlyList<RunStep> ListSteps() => Options switch
    {
        StudyOptions => OnlyStep is null ? RunPlan.OfAnalysis : [RunStep.Compute],
        _ when OnlyStep is not null => [RunStep.Train],
        { Model.IsShapeOnly: true } => [RunStep.Describe],
        _ => RunPlan.OfTraining(Options.SitesAgreeOnColumns, Options.Validation is not null, ScoresRun.Follows(Options)),
    };
}

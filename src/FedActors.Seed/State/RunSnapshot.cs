namespace FedActors.Seed.State;

/// <summary>A copy of a run's progress, from which its status is rendered without a lock.</summary>
internal sealed record RunSnapshot(RunActivity Activity, ClusterFacts Cluster, RunRecord? Record, Instant Now)
{
    public required Steering Steering { get; init; }

    /// <summary>The number of sites in the run.</summary>
    public required int? Members { get; init; }

    /// <summary>The sites that are working on a task.</summary>
    public required IReadOnlyCollection<ClientId> Working { get; init; }

    private IterationReport? Iteration => Cluster.Iteration;

    private bool TrainsInRounds => Cluster.Options.Kind.TrainsInRounds;

    /// <summary>The last round that the run may commit; 0 for analyses, whose rounds are not known in advance.</summary>
    public static int CountRoundsMax(FederationOptions options) => options.Kind.TrainsInRounds ? options.Run.RoundsMax : 0;

    public RunView BuildView() => RunView.Build(new RunFacts(Activity) { Record = Record, Cluster = Cluster });

    public RunStatus RenderStatus()
    {
        RunView view = BuildView();
        RunCondition state = view.State;
        RunOptions run = Cluster.Options.Run;
        var status = new RunStatus(
            run.RunId, state.Wish, state.Phase, state.Committed, CountRoundsMax(Cluster.Options), RenderOpenRound(),
            Loss: Activity.Metrics?.Loss ?? Iteration?.Find("loss"),
            Accuracy: Activity.Metrics?.Accuracy ?? Iteration?.Find("accuracy"),
            Activity.Epsilon, run.Privacy?.EpsilonMax, run.Privacy?.Delta,
            Detail: ConditionText.Explain(state),
            Activity.Metrics?.MeasuredOn)
        {
            Next = view.Advice?.Render(run.RunId),
            DetailForSites = Activity.Notice?.CauseForSites,
            TimeLeft = view.TimeLeft,
            Cost = Activity.End is null ? Cluster.Cost : null,
            ValidationEnd = Activity.ValidationEnd,
            AwaitsSilentSite = state.Notice is RunNotice.SilentSites,
            IsFailing = state.IsFailing,
            IsDeclined = state.IsDeclined,
            IsConcurrent = Record is { IsConcurrent: true },
            IsStudy = !TrainsInRounds,
            MayChangeSites = !TrainsInRounds && run.SelectsAll,
            Measured = Activity.Metrics,
            Steering = Steering == Steering.None ? null : Steering,
            IsLedByApp = run.IsLedByApp,
            Members = Activity.End is null ? Members : null,
            Trees = Iteration?.Iteration,
            TreesMax = Iteration?.IterationsMax,
            CountsSteps = Iteration?.CountsSteps == true,
            TrialLosses = Iteration?.ValidationLosses,
            Purpose = Activity.OpenRound?.Query?.Purpose,
            Sites = Cluster.Cohort,
            Indispensable = run.SelectsAll ? Cluster.Core ?? Cluster.Cohort : null,
        };
        return Record is null ? status : RunLife.Add(status, Record, state.Committed);
    }

    private OpenRound? RenderOpenRound()
    {
        if (Activity.OpenRound is not { } plan)
        {
            return null;
        }

        double secondsLeft = Math.Max(0, (plan.Deadline - Now).TotalSeconds);
        return new OpenRound(
            plan.Round.Value, plan.Attempt, plan.Slots.Count, Activity.Counted, plan.UploadsWanted, plan.UploadsMin, secondsLeft)
        {
            Working = Working, PaceSeconds = plan.Pace?.TotalSeconds,
            IsPaced = TrainsInRounds && Cluster.Options.Run.IsAutoPaced,
        };
    }
}

namespace FedActors.Reports.Views;

// Notices of what holds up a run's rounds.
internal abstract partial record RunNotice
{
    public sealed record AttemptFailed(int Round, int Attempt, string Reason) : RunNotice
    {
        public override string Cause => $"round {Round}, attempt {Attempt} failed: {Reason.TrimEnd('.')}";

        public override string CauseForSites => $"retrying round {Round}";

        public override bool IsFailure => true;

        public override Advice Next => $"the round is retried, up to run.attempts-max attempts. {ShowWhoIsAway}";
    }

    /// <summary>Automatic pacing is waiting for sites that are still working.</summary>
    public sealed record SlowSites(string Sites, TimeSpan Left) : RunNotice
    {
        public override string Cause =>
            $"waiting for {Sites} to finish a slow task, for at most {Figures.Seconds(Left.TotalSeconds)}";

        public override Advice Next => $"no action is needed; {new NextStep.Steer("--deadline-max", "1m")} shortens such waits";
    }

    /// <summary>The rounds are waiting for sites whose heartbeats have stopped.</summary>
    /// <param name="Left">The time until the run gives them up.</param>
    public sealed record SilentSites(IReadOnlyList<string> Sites, TimeSpan Left) : RunNotice
    {
        private const int NamedMax = 5;

        public override string Cause => $"{string.Join(", ", Sites.Take(NamedMax))} {(Sites.Count == 1 ? "is" : "are")} silent; "
            + $"the round waits for at most {Figures.Seconds(Left.TotalSeconds)} more";

        public override Advice Next => $"check the machine and the network of a silent site; {ShowWhoIsAway}";
    }

    public sealed record NotCommitted(int Round) : RunNotice
    {
        public override string Cause => $"round {Round} is not committed yet: the write to the store is failing";

        public override string CauseForSites => Cause;

        public override Advice Next => $"see the alarm about the store for details; nodes keep their finished updates";
    }

    public sealed record AggregatorRestarts(string Reason) : RunNotice
    {
        public override string Cause => $"the run's aggregator has crashed: {Reason.TrimEnd('.')}";

        public override string CauseForSites => "the run's aggregator is restarting";

        public override bool IsFailure => true;

        public override Advice Next =>
            $"the aggregator restarts within 30 s and resumes after the last committed round; {StopTheRun}";
    }

    /// <summary>This federation is a region, and its parent run has no leader or is unreachable.</summary>
    public sealed record NothingAbove(string Reason) : RunNotice
    {
        public override string Cause => $"{CauseForSites}: {Reason}";

        public override string CauseForSites => "waiting for the parent run";

        public override Advice Next =>
            $"wait if the parent run has not started yet; otherwise contact its operators. The region joins automatically when "
            + $"the parent run is available";
    }

    /// <summary>This federation is a region, and is waiting for the next round of its parent run.</summary>
    /// <param name="HandedUp">The round whose sum the region has sent; null before the first request.</param>
    public sealed record AboveIsBusy(int? HandedUp) : RunNotice
    {
        public override string Cause => HandedUp is { } round
            ? $"the region has sent the sum of round {round} to the parent run and is waiting for the next model"
            : "waiting for the parent run to request a round";

        public override string CauseForSites => Cause;

        public override Advice Next =>
            $"no action is needed in this region, which continues when the parent run does. The parent run's operators can see "
            + $"whether it is paused or waiting";
    }
}

namespace FedActors.Reports.Sweeps;

/// <summary>One simulation of a policy.</summary>
/// <param name="Curve">The score after each round, by virtual time.</param>
/// <param name="Wasted">The share of the sites' working time that went into updates that did not count.</param>
/// <param name="Failure">Why the run failed, or null.</param>
internal sealed record PolicyRun(
    ulong Seed, IReadOnlyList<(double Seconds, double Score)> Curve, double Seconds, double? WorstSite, double Wasted,
    string? Failure)
{
    /// <summary>What the score is: the accuracy, or the loss of a model that has none.</summary>
    public ModelMeasure By { get; init; } = ModelMeasure.Accuracy;

    public int Rounds { get; init; }

    /// <summary>Whether only its limit on rounds ended the run.</summary>
    public bool IsOutOfRounds { get; init; }

    /// <summary>Why the run ended, if neither a limit on rounds or time nor a failure ended it; otherwise null.</summary>
    public string? OwnEnd { get; init; }

    /// <summary>The mean time from one task of a connected site to its next; null if there was no task.</summary>
    public TimeSpan? TaskInterval { get; init; }

    public IReadOnlyList<FaultEvent> Events { get; init; } = [];

    /// <summary>Null if the exported model was not scored, or has no score.</summary>
    public ExportedScores? Exported { get; init; }

    public double Score => ScoreAt(double.PositiveInfinity);

    /// <summary>Is not a number if the score is a loss.</summary>
    public double Accuracy => By == ModelMeasure.Accuracy ? Score : double.NaN;

    /// <summary>Before the first model, the score is the worst possible one.</summary>
    public double ScoreAt(double seconds) => Curve.Where(point => point.Seconds <= seconds).Select(point => point.Score)
        .LastOrDefault(By.IsMoreBetter() ? 0 : double.PositiveInfinity);

    /// <summary>Returns infinity if the run never reached the target.</summary>
    public double SecondsTo(double target) => Curve
        .Where(point => By.IsMoreBetter() ? point.Score >= target : point.Score <= target)
        .Select(point => point.Seconds).FirstOrDefault(double.PositiveInfinity);
}

/// <summary>The beginning of a stated fault.</summary>
/// <param name="Seconds">Infinite for a fault in a round that the run did not reach.</param>
internal readonly record struct FaultEvent(string Name, double Seconds);

/// <summary>A policy's settings, and its runs with several random seeds.</summary>
internal sealed record PolicyResult(string Name, IReadOnlyList<string> Settings, IReadOnlyList<PolicyRun> Runs)
{
    private const double TargetShare = 0.95;
    private const int CurvePoints = 200;

    /// <summary>Returns the default target, which is a little worse than the best policy's final score.</summary>
    public static double TargetOf(IReadOnlyList<PolicyResult> policies)
    {
        IEnumerable<double> scores = policies.Select(policy => policy.Over(run => run.Score).Median);
        return policies[0].Runs[0].By.IsMoreBetter() ? Math.Round(TargetShare * scores.Max(), 3) : scores.Min() / TargetShare;
    }

    public (double Median, double Min, double Max) Over(Func<PolicyRun, double> value)
    {
        double[] sorted = [.. Runs.Select(value).Order()];
        return ((sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2, sorted[0], sorted[^1]);
    }

    /// <summary>Samples the score at even steps, from the time at which each run that gives a model has one.</summary>
    public CurvePoint[] SampleCurve(double untilSeconds)
    {
        double first = Runs.Where(run => run.Curve.Count > 0).Select(run => run.Curve[0].Seconds)
            .DefaultIfEmpty(double.PositiveInfinity).Max();
        return
        [
            .. from step in Enumerable.Range(1, CurvePoints)
               let seconds = untilSeconds * (step / (double)CurvePoints)
               where seconds >= first
               let scores = Over(run => run.ScoreAt(seconds))
               where double.IsFinite(scores.Max)
               select new CurvePoint(seconds, scores.Median, scores.Min, scores.Max),
        ];
    }
}

using Shared.Deep;

namespace FedActors.Promises.Tests.Checks;

/// <summary>
/// The networks of <c>bench deep-networks</c>, on drawn examples. Their inputs are no table, so they have checks of their own.
/// </summary>
internal static class DeepChecks
{
    // One draw is noisier than the benchmark's mean of three, so these are wider than its marks.
    private const double PointsLostMax = 5, LossExcessMax = 10;

    private static readonly Memo<DeepTrial> Trials = new();

    // Batch normalisation is hardest with unlike instruments.
    private static readonly Draw[] Networks =
    [
        new(DeepTask.CreateResNet(data => data.DrawImage()), Situation.Instruments),
        new(DeepTask.UNet, Situation.Instruments),
        new(DeepTask.Lstm, Situation.Instruments),
        new(DeepTask.Signals, Situation.Alike),
        new(DeepTask.CreateFrozenBase(data => data.DrawImage()), Situation.Alike),
    ];

    public static Variants MatchesPooled { get; } = Variants.Create(_ => Networks, (_, seed, draw) =>
    {
        DeepTrial trial = draw.Run(seed);
        RequireClose($"{draw}, beside pooled training", trial, trial.Calm, trial.TrainPooled(trial.Calm));
        RunFinding? alarm = trial.Calm.Findings.FirstOrDefault(DeepTrial.ConcernsScale);
        Promise.Require(alarm is null || draw.Situation != Situation.Alike, Reason.FalseAlarm, $"{draw}: {alarm?.Message}");
    });

    public static Variants SurvivesFaults { get; } = Variants.Create(_ => AtUnlikeSites, (_, seed, draw) =>
    {
        DeepTrial trial = draw.Run(seed);
        RunResult faulty = trial.RunWithFaults();
        RequireClose($"{draw}, beside the run without faults", trial, faulty, trial.Score(trial.Calm));
        bool isNamed = faulty.Findings.Any(finding => finding.Kind == "sites-departed");
        Promise.Require(isNamed, Reason.NotNamed, $"{draw}: no finding names the site that has left.");
    });

    /// <summary>The other sites can stand in for an alike one, so its faults would show little.</summary>
    private static Draw[] AtUnlikeSites => Array.FindAll(Networks, draw => draw.Situation != Situation.Alike);

    private static void RequireClose(string subject, DeepTrial trial, RunResult result, double reference)
    {
        double score = trial.Score(result), most = trial.Task.Measure == DeepMeasure.Loss ? LossExcessMax : PointsLostMax;
        string figures = $"{subject}: the {trial.Task.Measure} is {score:G3}, and the reference's {reference:G3}.";
        TestContext.Current.TestOutputHelper?.WriteLine(figures);
        Promise.Require(trial.Task.ComputeGap(score, reference) <= most, Reason.PoorModel, figures);
    }

    private sealed record Draw(DeepTask Task, Situation Situation)
    {
        public DeepTrial Run(int seed) => Trials.Get($"{this} {seed}", () => new(Task, Situation, seed, usesDefaults: false));

        public override string ToString() => $"{Task.Name}, {Situation}";
    }
}

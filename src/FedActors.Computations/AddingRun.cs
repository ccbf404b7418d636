namespace FedActors.Computations;

/// <summary>
/// A short run beside another, whose "model" is the sum of what all sites tell: the same rounds, masks, receipts and records as training has, so that what a site tells is
/// as well hidden as its updates, and what came of it can be verified.
/// </summary>
/// <param name="Length">How many elements a site's part has.</param>
/// <param name="Sites">How many sites take part.</param>
/// <param name="NormMax">No site's part is longer: masked values live in a ring that has room up to a bound.</param>
internal sealed record AddingRun(string Name, string Description, string TrainerKind, int Length, int Rounds, int Sites, double NormMax)
{
    // Sums are short work, and a site that is gone is not waited for as long as one that trains. But what is missing here is missing from the scales of every model,
    // so that a site whose connection breaks has time to come back.
    private static readonly TimeSpan DeadlineMax = TimeSpan.FromSeconds(30), ReconnectGrace = TimeSpan.FromSeconds(10);

    /// <summary>The run as a configuration.</summary>
    /// <param name="main">The run that it stands beside.</param>
    public FederationOptions Of(FederationOptions main)
    {
        RunOptions run = main.Run;
        return main with
        {
            Name = Name,
            Description = Description,
            Validation = null,
            Strategy = new StrategyOptions { Name = StrategyOptions.FedSgdName, ServerLearningRate = 1, Reduction = FedSgdReduction.Sum },
            Model = new ModelOptions { Kind = ModelKind.None, Parameters = Length },
            Data = new DataOptions { Source = DataSource.None, Centres = main.Data.Centres },
            TrainerKind = TrainerKind,
            Run = new RunOptions
            {
                RunId = Name,
                Seed = main.Seed,
                RoundsMax = Rounds,
                CohortSize = Sites,
                UploadsMin = Math.Min(Sites, run.UploadsMin),
                MembersMin = Sites,
                Deadline = run.Deadline < DeadlineMax ? run.Deadline : DeadlineMax,
                HeartbeatInterval = run.HeartbeatInterval,
                SilenceMax = run.SilenceMax,
                Suspicion = run.Suspicion,
                ReconnectGrace = ReconnectGrace,
                ReconveneMax = TimeSpan.Zero,
                Population = run.Population,
                Receipts = run.Receipts,
                Selection = new SelectionOptions(),
                Encryption = run.Encryption is null ? null : run.Encryption with { WeightMax = 1 },
                Local = new LocalTraining { GradientOnly = true, ClipNorm = run.Encryption is null ? null : NormMax },
            },
        };
    }

    /// <summary>What its rounds work on.</summary>
    public static SeedTask TaskOf(FederationOptions sums)
    {
        ModelShape shape = ModelShape.Flat(sums.Model.Parameters);
        return new SeedTask(shape, () => new ModelVector(shape), sums.Strategy.Create(sums.Run.Local), Evaluator: null);
    }
}

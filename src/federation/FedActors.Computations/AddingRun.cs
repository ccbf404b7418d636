namespace FedActors.Computations;

/// <summary>
/// A short auxiliary run that sums vectors from the sites and stores the sum in place of a model. It uses the same rounds,
/// masking, receipts and journal records as training, so the sites' values have the same protection as updates and the result
/// can be verified.
/// </summary>
/// <param name="Length">The length of each site's vector.</param>
/// <param name="Sites">The number of participating sites.</param>
/// <param name="NormMax">
/// The maximum norm of a site's vector, which determines the fixed-point range used for secure aggregation.
/// </param>
internal sealed record AddingRun(string Name, string Description, string TrainerKind, int Length, int Rounds, int Sites, double NormMax)
{
    // Sums are quick to compute, so the deadline is shorter than for training. A disconnected site is still given time to
    // reconnect, because leaving out its sums would change the feature scaling of every model.
    private static readonly TimeSpan DeadlineMax = TimeSpan.FromSeconds(30), ReconnectGrace = TimeSpan.FromSeconds(10);

    /// <summary>Creates the configuration of the auxiliary run.</summary>
    /// <param name="main">The main run that the auxiliary run belongs to.</param>
    public FederationOptions Of(FederationOptions main)
    {
        RunOptions run = main.Run;
        return main with
        {
            Name = Name,
            Description = Description,
            Validation = null,
            IsAutomatic = false,
            Chosen = [],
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
                AdaptiveTimeouts = run.AdaptiveTimeouts,
                ReconveneMax = TimeSpan.Zero,
                Population = run.Population,
                Receipts = run.Receipts,
                Selection = new SelectionOptions(),
                Encryption = run.Encryption is null ? null : run.Encryption with { WeightMax = 1 },
                Local = new LocalTraining { GradientOnly = true, ClipNorm = run.Encryption is null ? null : NormMax },
            },
        };
    }

    /// <summary>Creates the seed node's task for the auxiliary run.</summary>
    public static SeedTask TaskOf(FederationOptions sums)
    {
        ModelShape shape = ModelShape.Flat(sums.Model.Parameters);
        return new SeedTask(shape, () => new ModelVector(shape), sums.Strategy.Create(sums.Run.Local), Evaluator: null);
    }
}

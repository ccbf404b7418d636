namespace FedActors.Federation.Tabular;

/// <summary>Prepares each site's comparison of a built-in network with one that the site trains alone.</summary>
internal sealed class NetworkComparisons(FederationOptions options, SiteExamples examples)
{
    public const string Setting = "trainer.compare-alone";

    // Parameters do not measure the work of convolutions and recurrences, so the bound for TorchSharp counts examples.
    private const int TorchExamplesMax = 20_000;

    /// <summary>Whether the own model is trained only if someone asks. A model without hidden layers costs little.</summary>
    public bool AwaitsRequest =>
        !options.Trainer.ComparesAlone && (options.Model.IsBuiltInNetwork || options.Model.Kind == ModelKind.Mlp);

    /// <inheritdoc cref="TaskInputs.Start"/>
    private TrainerMessage.Start? Start { get; init; }

    /// <summary>Returns null unless the model is built in and really trained.</summary>
    public static NetworkComparisons? Find(TaskInputs? inputs) =>
        inputs is { Options.SyntheticTraining: false } ? new(inputs.Options, inputs.Examples) { Start = inputs.Start } : null;

    /// <summary>Why no site can compare, or null.</summary>
    public string? Obstacle(Strategy strategy) =>
        !strategy.HasGlobalModel ? $"the strategy {strategy.Name} has no model that all sites share"
        : options.Model.Trained.Count > 0 ? "the run trains only a part of a model (training.parameters)"
        : examples.Train[0].TargetCount > 1 ? "the model predicts several numbers" : null;

    public bool HasTestRows(int site) => examples.OwnTestOf(site).Rows.Count > 0;

    /// <summary>Returns why one site cannot compare, or null. It trains nothing.</summary>
    public string? FindObstacle(int site, Strategy strategy)
    {
        (ExampleSet own, (ExampleSet test, int[]? groups)) = (examples.Train[site], examples.OwnTestOf(site));
        return Obstacle(strategy) ?? TestComparison.FindObstacle(
            TrainedFolds.TargetOf(own.ClassCount), own.ListOutcomes(), test.ListOutcomes(),
            groups ?? [.. Enumerable.Range(0, test.Count)]);
    }

    /// <summary>Returns a number that changes with any example of a site, and with its side of the split.</summary>
    public ulong HashExamples(int site)
    {
        ulong hash = 0;
        foreach (ExampleSet side in (ExampleSet[])[examples.Train[site], examples.OwnTestOf(site).Rows])
        {
            hash = ContentHash.Mix(hash + (ulong)side.Count);
            foreach ((int row, double outcome) in side.ListOutcomes().Index())
            {
                hash = ContentHash.Mix(hash ^ side.HashRow(row, outcome));
            }
        }

        return hash;
    }

    public DeferredComparison Of(int site, Strategy strategy, ModelVector exported, ulong seed, ClassWeights? weights)
    {
        float[] federated = exported.Values[..SharedLayout.ModelOf(exported.Shape).Dimension].ToArray();
        GC.KeepAlive(exported);
        return (share, cancellation) =>
        {
            (ExampleSet own, (ExampleSet test, int[]? groups)) = (examples.Train[site], examples.OwnTestOf(site));
            (Predicted, Predicted) Predict(List<string> warnings)
            {
                warnings.AddRange(options.Model.From is null ? [] : [TestComparison.HeadStart]);

                // The run's own trainer processes end with the run.
                using TrainerProcesses? process = Start is null ? null : ProcessTask.Start(options, Start);
                LocalNetwork network = process is null ? Dense(own, seed) : OfTrainer(process);
                network = network with { ExamplesMax = (long)(share * network.ExamplesMax) };
                var training = new NetworkAlone(network, seed, weights, cancellation)
                {
                    IsInTimeOrder = options.Data.IsInTimeOrder, SkipsRepeat = process is not null,
                };
                float[] alone = training.Train(own, examples.Groups?[site] ?? [.. Enumerable.Range(0, own.Count)], warnings);
                return (network.Predict(federated, test), network.Predict(alone, test));
            }

            return Obstacle(strategy) is { } reason ? TestComparison.None(reason) : TestComparison.Of(
                TrainedFolds.TargetOf(own.ClassCount), own.ListOutcomes(), test.ListOutcomes(),
                groups ?? [.. Enumerable.Range(0, test.Count)], Predict);
        };
    }

    private LocalNetwork Dense(ExampleSet own, ulong seed)
    {
        ModelSpec spec = ModelSpecs.Of(options.Model, own);
        return LocalNetwork.Of(spec, spec.Initialise(seed).Values.ToArray());
    }

    // Each row of a trainer's answers begins with the true class.
    public static LocalNetwork OfTrainer(TrainerProcesses process) => new(
        process.TakeFirst(), rows => new ProcessTrainer(process, 0, rows, new TrainingSecrets(_ => SystemRandomness.Instance)),
        (weights, rows) => [.. process.Answer(rows, weights).Where((_, at) => at % (rows.ClassCount + 1) != 0)],
        TorchExamplesMax);
}

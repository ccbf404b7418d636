namespace FedActors.Configuration.Options;

internal sealed record StrategyOptions
{
    /// <summary>The name of the strategy in which sites send one gradient instead of training.</summary>
    public const string FedSgdName = "fedsgd";

    public string Name { get; init; } = "fedavg";

    public double? ServerLearningRate { get; init; }

    public LearningRateSchedule Schedule { get; init; } = new(ScheduleKind.Constant, 100, 0.1, 0);

    public FedSgdReduction Reduction { get; init; } = FedSgdReduction.Mean;

    public string? Assembly { get; init; }

    public StrategyCatalogue Catalogue { get; init; } = StrategyCatalogue.BuiltIn;

    /// <summary>The settings of every configurable strategy, including strategies that are not selected.</summary>
    public IReadOnlyList<StrategyTerms> Settings { get; init; } = [];

    public bool IsFedSgd => Name == FedSgdName;

    public StrategyTerms Terms => Settings.FirstOrDefault(terms => terms.Name == Name) ?? new StrategyTerms(Name, []);

    public Strategy Create(LocalTraining local) => EvaluationOnly.IsAskedBy(local) ? new EvaluationOnly()
        : IsFedSgd ? new FedSgd(ServerLearningRate ?? local.LearningRate, Reduction)
        : Catalogue.Create(Terms, ServerLearningRate);
}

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

    /// <summary>Whether a run that others read may have a strategy's settings. They need not know the unselected ones.</summary>
    public bool IsPortable(string strategy) => strategy == Name || StrategyCatalogue.BuiltIn.Names.Contains(strategy);

    /// <summary>Returns the options as a cluster receives them, without what is installed only on this machine.</summary>
    public StrategyOptions WithoutAssembly() =>
        this with { Assembly = null, Settings = [.. Settings.Where(terms => IsPortable(terms.Name))] };

    public Strategy Create(LocalTraining local) => EvaluationOnly.IsAskedBy(local) ? new EvaluationOnly()
        : IsFedSgd ? new FedSgd(ServerLearningRate ?? local.LearningRate, Reduction)
        : Catalogue.Create(Terms, ServerLearningRate);
}

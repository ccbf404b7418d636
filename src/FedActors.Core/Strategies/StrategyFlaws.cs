namespace FedActors.Core.Strategies;

/// <summary>Compatibility checks that several strategies share.</summary>
internal static class StrategyFlaws
{
    /// <summary>Returns a validation error unless the optimiser is SGD without momentum.</summary>
    public static string? UnlessPlainSgd(LocalTraining local, string because) =>
        UnlessSgd(local, because) is { } flaw ? flaw
        : local.Momentum != 0 ? $"{because}: set training.momentum = 0"
        : null;

    /// <summary>Returns a validation error unless the optimiser is SGD, with or without momentum.</summary>
    public static string? UnlessSgd(LocalTraining local, string because) =>
        local.Optimizer != LocalOptimizer.Sgd ? $"{because}: set training.optimizer = sgd" : null;
}

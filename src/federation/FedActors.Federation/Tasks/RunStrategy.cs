namespace FedActors.Federation.Tasks;

/// <summary>Creates the strategy that a run names or chooses.</summary>
internal static class RunStrategy
{
    /// <exception cref="MalformedInputException">The strategy is incompatible with the model.</exception>
    public static Strategy Create(FederationOptions options, ModelShape model)
    {
        Strategy strategy = options.Run.Automatic is { ChoosesOptimizer: true } may
            ? new AveragedAdam(isAdaptive: may.ChoosesLocalRate, isConvex: may.FitsConvex)
            : options.Strategy.Create(options.Run.Local);
        return (strategy.Flaw(model) ?? SharedLayout.SizeFlaw(model, strategy)) is { } flaw
            ? throw new MalformedInputException(
                $"strategy.name = {options.Strategy.Name}", $"{flaw}. Choose another strategy, or another model.")
            : strategy;
    }
}

namespace FedActors.Core.Metrics;

/// <summary>What <c>run.best-by</c> compares: a built-in measure or a script's metric, with its direction.</summary>
/// <param name="Name">The metric's name, as spelt in the setting or the script.</param>
/// <param name="IsMoreBetter">Whether a greater value is better.</param>
public sealed record MetricGoal(string Name, bool IsMoreBetter)
{
    internal static MetricGoal Of(ModelMeasure measure) => new(measure.Name(), measure.IsMoreBetter());

    /// <summary>Returns the direction of a metric from the built-in evaluation of scripts, or null for any other name.</summary>
    internal static MetricDirection? DirectionOf(string name) => name switch
    {
        "dice" or "micro-f1" => MetricDirection.Max,
        "perplexity" => MetricDirection.Min,
        _ => null,
    };

    internal bool IsBetter(double value, double than) => IsMoreBetter ? value > than : value < than;
}

/// <summary>Which end of a metric's range is best.</summary>
public enum MetricDirection
{
    /// <summary>Greater is better.</summary>
    Max,

    /// <summary>Smaller is better.</summary>
    Min,
}

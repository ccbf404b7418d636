namespace FedActors.Core.Metrics;

/// <summary>
/// The metric by which <c>run.best-by</c> ranks models, and whether to maximise it. The metric is either built in or defined by
/// a training script.
/// </summary>
/// <param name="Name">The metric's name, as spelt in the setting or the script.</param>
/// <param name="IsMoreBetter">Whether a greater value is better.</param>
internal sealed record MetricGoal(string Name, bool IsMoreBetter)
{
    /// <summary>The goal of automatic training.</summary>
    internal static MetricGoal Validation { get; } = new("validation-loss", IsMoreBetter: false);

    internal static MetricGoal Of(ModelMeasure measure) => new(measure.Name(), measure.IsMoreBetter());

    /// <summary>
    /// Returns the direction (maximise or minimise) of a well-known script metric, such as Dice or perplexity. Returns null if
    /// the name is not known.
    /// </summary>
    internal static MetricDirection? DirectionOf(string name) => name switch
    {
        "dice" or "micro-f1" => MetricDirection.Max,
        "perplexity" => MetricDirection.Min,
        _ => null,
    };

    internal bool IsBetter(double value, double than) => IsMoreBetter ? value > than : value < than;
}

/// <summary>Whether a metric is maximised or minimised.</summary>
internal enum MetricDirection
{
    /// <summary>Higher values are better.</summary>
    Max,

    /// <summary>Lower values are better.</summary>
    Min,
}

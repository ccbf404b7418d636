namespace FedActors;

/// <summary>A range in which a forecast expects the true value.</summary>
/// <param name="Coverage">The share of true values that such ranges should contain, such as 0.8.</param>
/// <param name="Lower">The lower bound, in the label's units.</param>
/// <param name="Upper">The upper bound.</param>
public sealed record PredictionInterval(double Coverage, double Lower, double Upper)
{
    /// <summary>Returns the coverage and the bounds.</summary>
    public override string ToString() => $"{100 * Coverage:G10} %: {Lower:G6} to {Upper:G6}";
}

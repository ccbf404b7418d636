namespace FedActors.Analyses.Results;

/// <summary>The Kaplan-Meier estimate of one group.</summary>
/// <param name="Points">
/// The points in ascending order of time. The curve is 1 before the first point and constant between points.
/// </param>
internal sealed record SurvivalCurve(string Group, long Rows, long? Events, IReadOnlyList<SurvivalPoint> Points)
{
    /// <summary>The median survival time; null if the curve stays above 0.5.</summary>
    public Interval? Median { get; init; }

    /// <summary>
    /// The number of rows at risk at each of a few time points, starting at time 0. All groups use the same time points.
    /// </summary>
    public IReadOnlyList<RiskCount> AtRisk { get; init; } = [];
}

/// <param name="Rows">The number at risk, or null if the disclosure threshold withholds it.</param>
internal sealed record RiskCount(double Time, long? Rows);

/// <summary>
/// The survival estimate at one point of the time grid. A count is null if the disclosure threshold withholds it.
/// </summary>
internal sealed record SurvivalPoint(double Time, double Survival, long? AtRisk, long? Events)
{
    public double? StandardError { get; init; }

    public double? Lower { get; init; }

    public double? Upper { get; init; }
}

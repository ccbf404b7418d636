namespace FedActors.Analyses.Results;

/// <summary>The Kaplan-Meier estimate of one group.</summary>
/// <param name="Points">
/// The points in ascending order of time. The curve is 1 before the first point and constant between points.
/// </param>
internal sealed record SurvivalCurve(string Group, long Rows, long? Events, IReadOnlyList<SurvivalPoint> Points)
{
    /// <summary>The median survival time; null if the curve stays above 0.5.</summary>
    public Interval? Median { get; init; }

    /// <summary>The numbers at risk at a few times starting at 0. All groups use the same times.</summary>
    public IReadOnlyList<RiskCount> AtRisk { get; init; } = [];
}

/// <param name="Rows">The number at risk, or null if the disclosure threshold withholds it.</param>
internal sealed record RiskCount(double Time, long? Rows);

/// <summary>The estimate at one time of the grid. A count is null if the disclosure threshold withholds it.</summary>
internal sealed record SurvivalPoint(double Time, double Survival, long? AtRisk, long? Events)
{
    public double? StandardError { get; init; }

    public double? Lower { get; init; }

    public double? Upper { get; init; }
}

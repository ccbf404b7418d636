namespace FedActors.Analyses.Primitive;

/// <summary>Where a computation stands after a sum, if its length is not known in advance.</summary>
/// <param name="Stage">What the next query does.</param>
/// <param name="Phase">Steps of the same phase take about equally long.</param>
/// <param name="Done">The steps of this phase so far.</param>
/// <param name="Left">The expected steps of this phase and of all later ones.</param>
internal sealed record RunOutlook(string Stage, int Phase, int Done, double Left)
{
    /// <summary>Null until the rows have been counted.</summary>
    public RunCost? Cost { get; init; }

    /// <summary>The sites that have answered.</summary>
    public IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>The size of each site's answer.</summary>
    public long AnswerBytes { get; init; }

    /// <summary>What each site is expected to send in later phases, whose answers are far larger than the present ones.</summary>
    public double LaterBytes { get; init; }
}

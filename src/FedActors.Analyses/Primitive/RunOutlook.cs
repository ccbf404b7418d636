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
}

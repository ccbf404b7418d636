namespace FedActors.Reports.Sweeps;

/// <summary>The result of a comparison in virtual time.</summary>
internal interface IComparisonReport
{
    ModelMeasure By { get; }

    IEnumerable<string> ToLines();

    string Json();

    /// <param name="command">The command that repeats the comparison, or null.</param>
    ComparisonPage Page(string? command);
}

namespace FedActors.Reports.Summaries;

/// <summary>One run of a comparison.</summary>
/// <param name="Row">The value of the setting that varies across the rows of the comparison.</param>
/// <param name="Column">The value of the setting that varies across the columns of the comparison.</param>
/// <param name="Accuracy">The last model's accuracy, between 0 and 1, or null if not measured.</param>
/// <param name="Loss">The loss of the last model, or null if not measured.</param>
internal sealed record ComparedRun(
    string Row, string Column, double? Accuracy, double? Loss, int CommittedRounds, RunEndReason Reason)
{
    /// <inheritdoc cref="RunSummary.EndReason"/>
    public string EndReason => RunFilter.WordFor(Reason);
}

namespace FedActors.Reports.Summaries;

/// <summary>One run of a comparison.</summary>
/// <param name="Row">The value of the row's setting.</param>
/// <param name="Column">The value of the column's setting.</param>
/// <param name="Accuracy">Accuracy of the last model in [0, 1]; null where nobody measured.</param>
/// <param name="Loss">Its loss; null where nobody measured.</param>
/// <param name="EndReason">Why the run ended, as in <see cref="RunSummary.EndReason"/>.</param>
internal sealed record ComparedRun(string Row, string Column, double? Accuracy, double? Loss, int CommittedRounds, string EndReason);

namespace FedActors.Reports.Summaries;

/// <summary>One run of a comparison.</summary>
/// <param name="Row">The value of the row's setting.</param>
/// <param name="Column">The value of the column's setting.</param>
/// <param name="Accuracy">The accuracy of the last model in [0, 1], or null if not measured.</param>
/// <param name="Loss">The loss of the last model, or null if not measured.</param>
/// <param name="EndReason">Why the run ended, as in <see cref="RunSummary.EndReason"/>.</param>
internal sealed record ComparedRun(string Row, string Column, double? Accuracy, double? Loss, int CommittedRounds, string EndReason);

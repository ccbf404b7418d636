namespace FedActors.Reports.Tabular.Studies;

/// <summary>Formats the progress of boosted trees for screens and logs.</summary>
internal static class IterationText
{
    private static readonly string[] Shown = ["loss", "accuracy", "auc", "r2"];

    /// <summary>Returns a line such as "tree 12 of 100  test loss 0.431  test accuracy 0.85".</summary>
    public static string Of(IterationReport report) =>
        $"{(report.CountsSteps ? "step" : "tree")} {report.Iteration} of {report.IterationsMax}{Metrics(report)}";

    /// <summary>Returns the main metrics, each preceded by two spaces; empty if there are none.</summary>
    public static string Metrics(IterationReport? report) => report is null ? ""
        : report.ValidationLosses is [.., var loss] ? $"  validation loss {loss:G4}"
        : string.Concat(Shown.Where(report.Metrics.ContainsKey).Select(name => $"  test {name} {report.Metrics[name]:G4}"));
}

using System.Text.Encodings.Web;

namespace FedActors.Reports.Views;

/// <summary>Words the warning of <see cref="LeakCheck"/>.</summary>
internal static class LeakText
{
    /// <param name="suspects">The columns on which the model relies most, with their shares; empty if they are unknown.</param>
    public static LeakWarning Describe(Measurement measured, string label, (string Name, double Share)[] suspects)
    {
        long? rowCount = measured.Metrics.Examples > 0 ? measured.Metrics.Examples : null;
        string rows = MetricText.Rows(measured.On ?? "train", rowCount)!;
        string finding = $"the model of round {measured.Round} is nearly perfect, with {FormatScore(measured.Metrics)} on {rows}";
        if (suspects is [])
        {
            return new LeakWarning(finding, "A column may leak the label", DescribeFix("a column", label, "NAME"));
        }

        string names = string.Join(" and ", suspects.Select(column => $"\"{column.Name}\""));
        double share = suspects.Sum(column => column.Share);
        string setting = string.Join(", ", suspects.Select(column => QuoteForRunFile(column.Name)));
        return new LeakWarning(
            finding,
            $"It relies most on {names} ({100 * share:0} % of the effect of all columns), which may leak the label",
            DescribeFix(suspects.Length > 1 ? "such a column" : "that column", label, setting));
    }

    private static string FormatScore(ModelMetrics metrics)
    {
        string about = metrics.IsApproximate ? "about " : "";
        return metrics switch
        {
            { Auc: { } auc } => $"AUC {about}{MetricText.Score(auc)}",
            { R2: { } r2 } => $"R2 {about}{MetricText.Score(r2)}",
            { Accuracy: >= LeakCheck.HighScore } => $"accuracy {Figures.Percent(metrics.Accuracy)}",
            _ => $"loss {Figures.Loss(metrics.Loss)}",
        };
    }

    private static string DescribeFix(string column, string label, string ignored) =>
        $"if {column} is known only after the label \"{label}\" is known, or is derived from the label, exclude the column with "
        + $"`data.ignored = [{ignored}]` in the run file";

    private static string QuoteForRunFile(string name)
    {
        bool isPlain = char.IsAsciiLetter(name.FirstOrDefault())
            && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
        return isPlain ? name : $"\"{JsonEncodedText.Encode(name, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }
}

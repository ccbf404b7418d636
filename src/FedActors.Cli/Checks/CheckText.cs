namespace FedActors.Cli.Checks;

/// <summary>Formats a <see cref="CheckReport"/> as text.</summary>
internal static class CheckText
{
    private const int NamesMax = 4, NamesPerLine = 10;

    public static IEnumerable<string> Lines(CheckReport report) =>
    [
        .. Section("data", [.. report.Notes, Examples(report)]),
        .. Section("inputs", report.Inputs.Chunk(NamesPerLine).Select(names => string.Join(", ", names))),
        .. Section("tensors", report.Tensors.GroupBy(tensor => (tensor.Role, tensor.Travels)).Select(role =>
            $"{role.Key.Role}: {Figures.Count(role.Count(), "tensor")}, {role.Sum(tensor => tensor.Values):#,0} values, "
            + $"{(role.Key.Travels ? "sent" : "kept at the site")}: {Names([.. role.Select(tensor => tensor.Name)])}")),
        .. Section("traffic",
            [$"{Figures.Bytes(report.DownloadBytes)} downloaded{(report.UploadBytes is { } up ? $" and {Figures.Bytes(
                up)} uploaded" : "")} in "
                + "each round"]),
        .. Section("metrics", report.Metrics.GroupBy(metric => (metric.Of, metric.Leaves)).Select(group =>
            $"{(group.Key.Of == "test" ? "test of the initial model" : group.Key.Of)}, "
            + $"{group.Key.Leaves switch { "clear" => "sent", "masked" => "sent masked", _ => "kept at the site" }}: "
            + string.Join(", ", group.Select(metric => $"{metric.Name}{(metric.Value is { } value ? $" {value:0.####}" : "")}")))),
        .. Section("sandbox", report.Sandbox?.Notes ?? []),
        .. Section("time", [$"{Time(report)}; run.deadline is {Figures.Seconds(report.DeadlineSeconds)}"]),
        "",
        .. report.Warnings.Select(warning => $"warning: {warning}"),
        .. report.Problems.Select(problem => $"problem: {problem}"),
        report.Problems.Count > 0 ? $"The check failed with {Figures.Count(report.Problems.Count, "problem")}."
            : $"The check passed{(report.Warnings.Count > 0 ? $" with {Figures.Count(report.Warnings.Count, "warning")}" : "")}.",
    ];

    public static string Names(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(NamesMax)) + (names.Count > NamesMax ? $" and {names.Count - NamesMax} more" : "");

    public static IEnumerable<string> Section(string heading, IEnumerable<string> lines) =>
        lines.Select((line, index) => $"{(index == 0 ? heading : ""),-9}{line}");

    private static string Examples(CheckReport report) => (report.Centres > 1 ? $"site {report.Centre} of {report.Centres}: " : "")
        + $"{(report.Examples is { } count ? $"{count}" : "an unknown number of")} training examples"
        + (report.TestExamples is { } tests ? $", {tests} test examples" : "");

    private static string Time(CheckReport report) => report.RoundSeconds is not { } seconds ? "the round time is unknown"
        : $"the first round takes {(report.IsEstimated ? "an estimated " : "")}{Figures.Seconds(seconds)} here, excluding "
            + "network time";
}

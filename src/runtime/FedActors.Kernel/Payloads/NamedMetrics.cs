namespace FedActors.Core.Payloads;

/// <summary>Operations on lists of named metrics. An empty list is represented by null, so that JSON omits it.</summary>
internal static class NamedMetrics
{
    /// <summary>The maximum number of evaluation metrics. The same limit applies separately to training metrics.</summary>
    public const int CountMax = 32;

    /// <summary>Returns the reason why a site's list of metrics is invalid, or null if it is valid.</summary>
    public static string? Validate(IReadOnlyList<NamedMetric>? metrics) => metrics is null ? null
        : metrics.Any(metric => metric is not { IsValid: true })
            ? $"a named metric needs a name of 1 to {NamedMetric.NameBytesMax} bytes, a finite total and a count of 0 or more"
        : metrics.CountBy(metric => metric.IsOfTraining).Any(group => group.Value > CountMax)
            ? $"there are more than {CountMax} named metrics"
        : metrics.DistinctBy(metric => (metric.IsOfTraining, metric.Name)).Count() < metrics.Count ?
            "two metrics have the same name"
        : null;

    /// <summary>Sums the sites' metrics in the given order. A metric without a finite value is omitted.</summary>
    /// <param name="problem">Describes a reported metric that had to be omitted; null if there is none.</param>
    public static IReadOnlyList<NamedMetric>? Pool(IEnumerable<IEnumerable<NamedMetric>?> sites, out string? problem)
    {
        problem = null;
        List<NamedMetric> pooled = [];
        foreach (var same in sites.SelectMany(site => site ?? []).GroupBy(metric => (metric.IsOfTraining, metric.Name)))
        {
            NamedMetric sum = same.First() with { Total = same.Sum(each => each.Total), Count = same.Sum(each => each.Count) };
            if (same.Any(each => each.Kind != sum.Kind))
            {
                problem = $"Sites report \"{sum.Name}\" as different kinds of metric. Use the same kind in every site's script.";
            }
            else if (double.IsFinite(sum.Value))
            {
                pooled.Add(sum);
            }
            else
            {
                problem ??= $"The metric \"{sum.Name}\" has {(sum.Count == 0 ? "a count of 0" : "no finite value")} across all "
                    + "sites. Check the test data and the count that the script reports.";
            }
        }

        // Limit the length of the combined list, so that records and tables stay bounded even if every site uses different
        // metric names.
        return pooled.Take(2 * CountMax).OrNull();
    }

    /// <summary>
    /// Returns a message about evaluation metrics that some sites report and others do not; null if there are no such metrics.
    /// </summary>
    public static string? Partial(IEnumerable<IEnumerable<NamedMetric>?> sites)
    {
        NamedMetric[][] tested = [.. sites.Select(site => site.Tested().ToArray()).Where(site => site.Length > 0)];
        string[] partial = [.. tested.SelectMany(site => site).CountBy(metric => metric.Name).Where(name => name.Value < tested.Length)
            .Take(3).Select(name => $"\"{name.Key}\" is reported by only {name.Value} of {tested.Length} sites")];
        return partial.Length == 0 ? null
            : $"The metric {string.Join(", and ", partial)}. Make sure that every site's evaluate function returns the same "
                + "metrics and that each site's node.policy allows them.";
    }

    /// <summary>Joins the first few distinct problems into one string. Returns null if there are none.</summary>
    public static string? Join(params IEnumerable<string?> problems) => problems.OfType<string>().Distinct().Take(4).ToArray() switch
    {
        [] => null,
        [var one] => one,
        var some => string.Join(" ", some.Select(problem => $"{problem.TrimEnd('.')}.")),
    };

    public static IReadOnlyList<NamedMetric>? OrNull(this IEnumerable<NamedMetric>? metrics) =>
        metrics?.ToArray() is { Length: > 0 } some ? some : null;

    /// <summary>Returns the evaluation metrics.</summary>
    public static IEnumerable<NamedMetric> Tested(this IEnumerable<NamedMetric>? metrics) =>
        metrics?.Where(metric => !metric.IsOfTraining) ?? [];

    /// <summary>Returns the training metrics.</summary>
    public static IEnumerable<NamedMetric> Trained(this IEnumerable<NamedMetric>? metrics) =>
        metrics?.Where(metric => metric.IsOfTraining) ?? [];

    /// <summary>Returns the value of an evaluation metric, or null if it is absent.</summary>
    public static double? ValueOf(this IEnumerable<NamedMetric>? metrics, string name) =>
        metrics.Tested().FirstOrDefault(metric => metric.Name == name && double.IsFinite(metric.Value))?.Value;

    /// <summary>Returns the metric values keyed by display name, for JSON output; null if there are none.</summary>
    public static IReadOnlyDictionary<string, double>? ByLabel(this IEnumerable<NamedMetric>? metrics) => metrics
        ?.Where(metric => double.IsFinite(metric.Value)).DistinctBy(metric => metric.Label).OrNull()
        ?.ToDictionary(metric => metric.Label, metric => metric.Value);

    public static IReadOnlyDictionary<string, double>? CountsByLabel(this IEnumerable<NamedMetric>? metrics) =>
        metrics?.DistinctBy(metric => metric.Label).OrNull()?.ToDictionary(metric => metric.Label, metric => metric.Count);
}

namespace FedActors.Core.Policy;

/// <summary>The named metrics that carry an update's size under masks, so that the seed node learns only their means.</summary>
internal static class SizeMetrics
{
    public const string Size = MetricDigits.OptionalPrefix + "update-size", Norm = MetricDigits.OptionalPrefix + "update-norm";

    public static bool Includes(NamedMetric metric) => metric is { Name: Size or Norm, IsOfTraining: true };

    /// <summary>Appends the metrics for a check, if the vector has room for them.</summary>
    public static IReadOnlyList<NamedMetric>? Append(IReadOnlyList<NamedMetric>? metrics, UpdateCheck? check, int slots)
    {
        if (check?.Size is not { } size)
        {
            return metrics;
        }

        List<NamedMetric> all = [.. metrics ?? [], new(Size, MetricKind.Mean, size, 1) { IsOfTraining = true }];
        if (check.IsUnbounded)
        {
            all.Add(new(Norm, MetricKind.Mean, Math.ScaleB(1, (int)Math.Round(size)), 1) { IsOfTraining = true });
        }

        return all.Count <= slots && NamedMetrics.Validate(all) is null ? all : metrics;
    }
}

using System.ComponentModel;

namespace FedActors.Core.Metrics;

/// <summary>
/// A metric defined by a script. The sites' totals and counts are summed, and the value is computed from the sums.
/// </summary>
/// <param name="Name">The name chosen by the script: 1 to 64 bytes without control characters.</param>
/// <param name="Kind">How the value is computed from the total and the count.</param>
/// <param name="Total">The sum of the metric over all examples, tokens or pixels.</param>
/// <param name="Count">The number of examples, tokens or pixels; zero or more.</param>
public sealed record NamedMetric(string Name, MetricKind Kind, double Total, double Count)
{
    internal const int NameBytesMax = 64;

    /// <summary>
    /// The exclusive upper bound on the magnitude of totals and counts, 2^64. Larger values cannot be encoded for secure
    /// aggregation.
    /// </summary>
    internal const double SizeEnd = 18446744073709551616.0;

    /// <summary>
    /// True if the metric was reported during local training; false if it describes the global model on test data.
    /// </summary>
    [DefaultValue(false), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfTraining { get; init; }

    /// <summary>The metric's value; not finite if the count is 0.</summary>
    [JsonIgnore]
    public double Value => Kind switch
    {
        MetricKind.Sum => Total,
        MetricKind.Perplexity => Math.Exp(Total / Count),
        MetricKind.RootMean => Math.Sqrt(Total / Count),
        _ => Total / Count,
    };

    /// <summary>The metric's name in tables and exports, which show training and test metrics side by side.</summary>
    internal string Label => IsOfTraining ? (Name.StartsWith("train_", StringComparison.Ordinal) ? Name : $"train_{Name}") : LabelOf(Name);

    /// <summary>Returns the name under which an evaluation metric appears in tables and exports.</summary>
    internal static string LabelOf(string name) => name is "loss" or "accuracy" ? $"test_{name}" : name;

    internal bool IsValid => IsName(Name) && Enum.IsDefined(Kind) && Math.Abs(Total) < SizeEnd && Count is >= 0 and < SizeEnd;

    internal static bool IsName(string? name) =>
        !string.IsNullOrWhiteSpace(name) && Encoding.UTF8.GetByteCount(name) <= NameBytesMax && !name.Any(char.IsControl);
}

/// <summary>How the value of a <see cref="NamedMetric"/> is computed from its total and count.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MetricKind>))]
public enum MetricKind
{
    /// <summary>The value is total / count.</summary>
    [JsonStringEnumMemberName("mean")]
    Mean,

    /// <summary>The value is exp(total / count).</summary>
    [JsonStringEnumMemberName("perplexity")]
    Perplexity,

    /// <summary>The value is sqrt(total / count).</summary>
    [JsonStringEnumMemberName("root-mean")]
    RootMean,

    /// <summary>The value is the total itself.</summary>
    [JsonStringEnumMemberName("sum")]
    Sum,
}

using System.ComponentModel;

namespace FedActors.Core.Metrics;

/// <summary>A metric that a script names. Totals and counts of sites are added, and the value follows from the sums.</summary>
/// <param name="Name">The script's text: 1 to 64 bytes without control characters.</param>
/// <param name="Kind">How the value follows from total and count.</param>
/// <param name="Total">The sum over examples, tokens or pixels.</param>
/// <param name="Count">How many they are; zero or more.</param>
public sealed record NamedMetric(string Name, MetricKind Kind, double Total, double Count)
{
    internal const int NameBytesMax = 64;

    /// <summary>Totals and counts are smaller than this, 2^64, so that masked sums hold them.</summary>
    internal const double SizeEnd = 18446744073709551616.0;

    /// <summary>Whether it was reported during local training; otherwise it is of the global model on test data.</summary>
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

    /// <summary>Its name in tables and exports, where training and test figures stand side by side.</summary>
    internal string Label => IsOfTraining ? (Name.StartsWith("train_", StringComparison.Ordinal) ? Name : $"train_{Name}") : LabelOf(Name);

    /// <summary>The label of a metric of evaluation.</summary>
    internal static string LabelOf(string name) => name is "loss" or "accuracy" ? $"test_{name}" : name;

    internal bool IsValid => IsName(Name) && Enum.IsDefined(Kind) && Math.Abs(Total) < SizeEnd && Count is >= 0 and < SizeEnd;

    internal static bool IsName(string? name) =>
        !string.IsNullOrWhiteSpace(name) && Encoding.UTF8.GetByteCount(name) <= NameBytesMax && !name.Any(char.IsControl);
}

/// <summary>How the value of a <see cref="NamedMetric"/> follows from its total and count.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MetricKind>))]
public enum MetricKind
{
    /// <summary>total / count.</summary>
    [JsonStringEnumMemberName("mean")]
    Mean,

    /// <summary>exp(total / count).</summary>
    [JsonStringEnumMemberName("perplexity")]
    Perplexity,

    /// <summary>sqrt(total / count).</summary>
    [JsonStringEnumMemberName("root-mean")]
    RootMean,

    /// <summary>The total.</summary>
    [JsonStringEnumMemberName("sum")]
    Sum,
}

using System.Text.Json.Serialization;

namespace FedActors.Analyses.Smoothing;

/// <summary>All that exponential smoothing knows beside the series at hand.</summary>
/// <param name="IsAmount">Whether negative values count as zero. The season is then a factor, and otherwise a summand.</param>
/// <param name="Seasons">Their lengths in steps, ascending. Each divides the last, which is the main one.</param>
internal sealed record SmoothingRules(bool IsAmount, int[] Seasons)
{
    // A week of seconds.
    private const int PeriodMax = 604_800;

    /// <summary>The deviation from the trend that the sites share, at each point of the main season; null if unknown.</summary>
    public float[]? SharedSeason { get; init; }

    /// <summary>Whether training had negative amounts. A series with more than a few of them is then no amount.</summary>
    public bool HasSignedSeries { get; init; }

    /// <summary>Whether <see cref="OutlierSearch"/> applies. It must not if a known column could explain a spike.</summary>
    public bool ReplacesOutliers { get; init; }

    /// <summary>The length of the main season; 1 if there is none.</summary>
    [JsonIgnore]
    public int Period => Seasons is [.., var main] ? main : 1;

    /// <summary>See <see cref="Smoothing.Cycle.WeeksPerStep"/>. It follows from the plan's clock, so it is not stored.</summary>
    [JsonIgnore]
    public int WeeksPerStep { get; init; }

    /// <summary>The main season.</summary>
    [JsonIgnore]
    public Cycle Cycle => new(Period, WeeksPerStep);

    [JsonIgnore]
    public bool IsValid => Seasons is { Length: <= 3 } && Seasons.All(season => season > 1 && Period % season == 0)
        && Period is > 0 and <= PeriodMax && (SharedSeason ?? []).All(float.IsFinite)
        && (SharedSeason is null || (SharedSeason.Length == Period && Period > 1));

    /// <summary>Returns the rules for one series.</summary>
    public SmoothingRules AdaptTo(IEnumerable<double> values) =>
        HasSignedSeries && !Signs.IsAmount(values) ? this with { IsAmount = false } : this;

    /// <summary>Returns a copy of some values in which no amount is negative.</summary>
    public double[] Bound(double[] values) => Array.ConvertAll(values, value => IsAmount ? Math.Max(0, value) : value);
}

using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Lifecycle;

/// <summary>Selects a page of stored runs: the newest that match, in the order of submission.</summary>
internal sealed record RunFilter
{
    /// <summary>The values of <see cref="State"/>.</summary>
    public static IReadOnlyList<string> States { get; } =
        ["active", "queued", "waiting", "running", "paused", "finished", "stopped", "declined", "failed", "expired"];

    /// <summary>The values of <see cref="Kind"/>.</summary>
    public static IReadOnlyList<string> Kinds { get; } = ["training", "analysis", "trees"];

    /// <summary>A state or an outcome; <c>active</c> selects every run that has not ended.</summary>
    public string? State { get; init; }

    public string? Kind { get; init; }

    public string? Owner { get; init; }

    public string? Project { get; init; }

    /// <summary>The beginning of the run's name.</summary>
    public string? Prefix { get; init; }

    /// <summary>Selects the runs that were submitted before the run of this name.</summary>
    public string? Before { get; init; }

    public int? Limit { get; init; }

    public bool HasSubRuns { get; init; }

    [return: NotNullIfNotNull(nameof(value))]
    public static string? WordFor(Enum? value) => value is null ? null : JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}");

    public static string WordFor(LifecycleState state) => WordFor(state.Classify());
}

namespace FedActors.Seed.Page;

/// <summary>A site as the page shows it.</summary>
/// <param name="State">What it does, as <c>fedactors members</c> says it.</param>
/// <param name="Since">Since when it is connected, or away.</param>
/// <param name="Asked">In how many rounds it was asked; null where sampling is secret.</param>
/// <param name="Counted">How many of its updates were counted; null as above.</param>
/// <param name="Tasks">Its last tasks: round, seconds, and 0 for counted, 1 for late, 2 for lost, 3 for declined, 4 for refused.</param>
/// <param name="Judged">How good it found the models by the page's measure: round and value.</param>
internal sealed record PageSite(
    int Client, string Name, string State, DateTimeOffset? Since, long? Examples, int? Asked, int? Counted, IReadOnlyList<double[]> Tasks, IReadOnlyList<double[]> Judged)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRegion { get; init; }

    /// <inheritdoc cref="MemberRow.SilentSince"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? SilentSince { get; init; }

    /// <inheritdoc cref="MemberRow.Objection"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Objection { get; init; }
}

namespace FedActors.Network.Admin;

/// <summary>A site that has ever joined.</summary>
/// <param name="State">What it does: away, connected (it takes part in no run now), idle, working, "busy: " and the only run that an older node is in, or "not selected: " and what its machine lacks.</param>
/// <param name="Since">Since when it is connected, or away; null where it left before the seed that answers led.</param>
/// <param name="Asked">In how many committed rounds of the run it was asked; null where sampling is secret.</param>
/// <param name="Counted">How many of its updates were counted; null where sampling is secret.</param>
/// <param name="Cluster">How it stands in the Akka.NET cluster: joining, up, away, leaving or down; null for a guest.</param>
/// <param name="Refused">How many of its requests and messages the seed that answers has refused since it started, but for what happens each day; null for none.</param>
/// <param name="RefusedFor">The reason of the last of them; null for none.</param>
/// <param name="Centres">How many centres are behind it, where it is a region; else null.</param>
internal sealed record MemberRow(
    int Client, string Name, long Incarnation, string State, long? Examples, string? Task, string? Software, DateTimeOffset? FirstSeen, DateTimeOffset? Since,
    int? Asked = null, int? Counted = null, string? Cluster = null, long? Refused = null, string? RefusedFor = null, int? Centres = null)
{
    /// <summary>The last sign of life of a site that is connected and silent, for the page; else null.</summary>
    [JsonIgnore]
    public DateTimeOffset? SilentSince { get; init; }

    /// <summary>Why it refuses the present run's model, for the page; null where it does not.</summary>
    [JsonIgnore]
    public string? Objection { get; init; }

    /// <summary>The concurrent runs in which it has a session; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<MemberRun>? ConcurrentRuns { get; init; }
}

/// <summary>What a site does in one run.</summary>
/// <param name="State">As <see cref="MemberRow.State"/>.</param>
internal sealed record MemberRun(string RunId, string State);

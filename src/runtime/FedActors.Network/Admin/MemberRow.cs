namespace FedActors.Network.Admin;

/// <summary>The status of a site that has joined at least once.</summary>
/// <param name="State">One of the <see cref="MemberStates"/>.</param>
/// <param name="Since">
/// When the site connected or disconnected; null if it disconnected before the responding seed node became leader.
/// </param>
/// <param name="Asked">The number of committed rounds for which the site was selected; null if sampling is secret.</param>
/// <param name="Counted">The number of the site's updates that were counted; null if sampling is secret.</param>
/// <param name="Cluster">
/// The site's Akka.NET cluster status: joining, up, away, leaving or down. Null for a non-member node.
/// </param>
/// <param name="Refused">
/// The number of the site's requests and messages that the responding seed node has refused since starting, excluding routine
/// refusals; null for none.
/// </param>
/// <param name="RefusedFor">The reason for the last refusal; null for none.</param>
/// <param name="Centres">If the site is a region, the number of sites in the region; otherwise null.</param>
internal sealed record MemberRow(
    int Client, string Name, long Incarnation, string State, long? Examples, string? Task, string? Software, DateTimeOffset? FirstSeen, DateTimeOffset? Since,
    int? Asked = null, int? Counted = null, string? Cluster = null, long? Refused = null, string? RefusedFor = null, int? Centres = null)
{
    /// <summary>For the dashboard: when a connected but unresponsive site was last heard from; otherwise null.</summary>
    [JsonIgnore]
    public DateTimeOffset? SilentSince { get; init; }

    /// <summary>For the dashboard: why the site rejects the current run's model; null if it does not.</summary>
    [JsonIgnore]
    public string? Objection { get; init; }

    /// <summary>The concurrent runs in which the site has a session; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<MemberRun>? ConcurrentRuns { get; init; }

    /// <summary>Null unless the caller is an operator.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeRow? Node { get; init; }
}

/// <summary>A site's state in one run.</summary>
/// <param name="State">The same values as <see cref="MemberRow.State"/>.</param>
internal sealed record MemberRun(string RunId, string State);

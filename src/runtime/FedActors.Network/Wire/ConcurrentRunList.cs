namespace FedActors.Network.Wire;

/// <summary>The concurrent runs that sites can take part in, oldest first.</summary>
/// <param name="Version">Changes whenever the list changes, so that a node can wait for the next version.</param>
internal sealed record ConcurrentRunList(int Version, IReadOnlyList<string> Runs)
{
    /// <summary>
    /// The runs that are offered but do not compute, and so do not count towards <c>node.runs-max</c>. An empty name stands for
    /// the run at the default address. Null if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Waiting { get; init; }

    /// <summary>Changes whenever the projects may have changed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ProjectsVersion { get; init; }

    /// <summary>Changes when nodes must report their machines again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MachinesVersion { get; init; }

    /// <summary>The first step of each run that was listed while the request waited, which saves the node a round trip.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, JsonElement>? Briefs { get; init; }
}

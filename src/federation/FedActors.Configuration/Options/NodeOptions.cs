namespace FedActors.Configuration.Options;

/// <summary>The configuration of a node: the <c>node</c> section, the data and the model.</summary>
internal sealed record NodeOptions
{
    /// <summary>
    /// The settings that the node shares with the run: data, partition, model, clipping, random seed and threads.
    /// </summary>
    public required FederationOptions Federation { get; init; }

    public required string Kit { get; init; }

    public required IReadOnlyList<string> Seeds { get; init; }

    public required string Proxy { get; init; }

    public NodeMembership Membership { get; init; } = NodeMembership.Member;

    public required string State { get; init; }

    public string? Probes { get; init; }

    public int? Centre { get; init; }

    /// <summary>The site name in the node's certificate; null until the kit has been read.</summary>
    public string? SiteName { get; init; }

    public bool TellsExamplesPerClass { get; init; }

    public bool ExitWhenRunEnds { get; init; }

    public int RunsMax { get; init; } = 16;

    public int TrainingSlots { get; init; } = 1;

    public IReadOnlyList<string> PythonEnvironments { get; init; } = [];

    public MachineProfile Emulate { get; init; } = new();

    /// <summary>
    /// The rules for the data in <see cref="Federation"/>. They are also the default rules of the <see cref="DataSets"/>.
    /// </summary>
    public DataSetRules Rules { get; init; } = new();

    /// <summary>The data sets that runs can select by name.</summary>
    public IReadOnlyList<NamedDataSet> DataSets { get; init; } = [];

    /// <summary>Whether the file has a <c>data</c> section, which is used by runs that do not name a data set.</summary>
    public bool HasDefaultDataSet { get; init; } = true;

    public int ReceiptsMax { get; init; } = 10_000;

    /// <summary>The Akka.NET settings of the process's cluster actor system, as JSON.</summary>
    public string Akka { get; init; } = "{}";

    public LogOptions Log { get; init; } = new();

    /// <summary>The settings in the file that have no effect, to be logged as warnings.</summary>
    public IReadOnlyList<IneffectiveSetting> Ineffective { get; init; } = [];

    /// <summary>Applies the present table of columns in the kit to the default data set; null if there is no kit.</summary>
    public Func<DataOptions, DataOptions>? ApplyColumns { get; init; }

    /// <summary>How a running node reads its settings again; null if they do not come from a file.</summary>
    public NodeOrigin? Origin { get; init; }

    /// <summary>Rises whenever a running node takes over settings for which it must open its ledgers again.</summary>
    public int LedgerVersion { get; init; }

    /// <summary>
    /// Returns the options for the named data set, with that set's data, rules and ledgers, or null if the node has no such
    /// set.
    /// </summary>
    /// <param name="name">The name of the data set; null for the default set.</param>
    /// <exception cref="HoconException">The table of columns in the kit is invalid.</exception>
    public NodeOptions? WithDataSet(string? name) => name is null or DataSetRules.DefaultName ? OpenDefaultDataSet()
        : DataSets.FirstOrDefault(set => set.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is not { } found ? null
        : this with
        {
            Federation = Federation with { Data = found.Data }, Rules = found.Rules, Centre = null,
            State = Path.Combine(State, "data-sets", found.Name.ToLowerInvariant()),
        };

    private NodeOptions? OpenDefaultDataSet()
    {
        if (!HasDefaultDataSet)
        {
            return null;
        }

        DataOptions data = ApplyColumns?.Invoke(Federation.Data) ?? Federation.Data;
        return ReferenceEquals(data, Federation.Data) ? this
            : this with { Federation = Federation with { Data = data }, ApplyColumns = null };
    }
}

/// <summary>The source of a node's settings.</summary>
/// <param name="First">The settings with which the node was started.</param>
/// <param name="Load">Reads the file again, with the same overrides.</param>
internal sealed record NodeOrigin(ConfigSection First, Func<ConfigSection> Load, Func<ConfigSection, NodeOptions> Read);

internal enum NodeMembership { Guest, Member }

/// <summary>A named data set that a node offers to runs.</summary>
internal sealed record NamedDataSet(string Name, DataOptions Data, DataSetRules Rules);

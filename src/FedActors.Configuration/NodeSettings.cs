using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

/// <summary>A worker node's process as its configuration describes it: the section <c>node</c>, its data and its model.</summary>
internal sealed record NodeOptions
{
    /// <summary>The settings that the node shares with the run: data, partition, model, clipping, seed, threads.</summary>
    public required FederationOptions Federation { get; init; }

    public required string Kit { get; init; }

    public required IReadOnlyList<string> Seeds { get; init; }

    public required string Proxy { get; init; }

    public NodeMembership Membership { get; init; } = NodeMembership.Member;

    public required string State { get; init; }

    public string? Probes { get; init; }

    public int? Centre { get; init; }

    /// <summary>The name in the node's certificate; null until the kit is read.</summary>
    public string? SiteName { get; init; }

    public bool TellsExamplesPerClass { get; init; }

    public bool ExitWhenRunEnds { get; init; }

    public int RunsMax { get; init; } = 16;

    public int TrainingSlots { get; init; } = 1;

    /// <summary>The rules for the data in <see cref="Federation"/>, and the defaults for those of <see cref="DataSets"/>.</summary>
    public DataSetRules Rules { get; init; } = new();

    /// <summary>The data sets that runs may choose by name.</summary>
    public IReadOnlyList<NamedDataSet> DataSets { get; init; } = [];

    /// <summary>Whether the file has a <c>data</c> section, which is the data set of runs that name none.</summary>
    public bool HasDefaultDataSet { get; init; } = true;

    public int ReceiptsMax { get; init; } = 10_000;

    /// <summary>Akka.NET's own settings for the process's part in the cluster, as JSON.</summary>
    public string Akka { get; init; } = "{}";

    public LogOptions Log { get; init; } = new();

    /// <summary>What the file sets without effect, for the log.</summary>
    public IReadOnlyList<IneffectiveSetting> Ineffective { get; init; } = [];

    /// <summary>This node with one of its data sets as its data, under that set's rules and with its ledgers; null if it has no such set.</summary>
    /// <param name="name">Null for the default one.</param>
    public NodeOptions? WithDataSet(string? name) => name is null or DataSetRules.DefaultName ? HasDefaultDataSet ? this : null
        : DataSets.FirstOrDefault(set => set.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is not { } found ? null
        : this with
        {
            Federation = Federation with { Data = found.Data }, Rules = found.Rules, Centre = null,
            State = Path.Combine(State, "data-sets", found.Name.ToLowerInvariant()),
        };
}

internal enum NodeMembership { Guest, Member }

/// <summary>Reads a worker node's configuration: the section <c>node</c> and what it shares with the run.</summary>
internal static class NodeReader
{
    /// <summary>Reads it; sections of the simulator are passed over, unknown settings are refused.</summary>
    /// <param name="hasTrainer">Whether somebody else trains: then the data may be declared, as for a seed.</param>
    /// <exception cref="HoconException">A setting is wrong; the message names the place, the setting, what is allowed and the fix.</exception>
    public static NodeOptions Read(ConfigSection root, bool hasTrainer = false)
    {
        ConfigSection section = root.Section("node");
        NodeOptions options = NodeSettings.Section.Read(section, NodeSettings.Defaults with { Federation = FederationReader.ReadForNode(root), Akka = AkkaSettings.Read(root) });
        options = options with { HasDefaultDataSet = options.DataSets.Count == 0 || root.HasValue("data") };
        if (options.Seeds.Count == 0)
        {
            throw section.Error("seeds", "found no seed; wanted is the https address of one or more, for example seeds = [\"https://seed.example:7443\"].");
        }

        if (options.Federation.Data.Source == DataSource.Declared && !options.Federation.SyntheticTraining && !hasTrainer)
        {
            throw root.Error("data.source", "found declared, which is for seeds without data; a node trains on examples: use csv, pictures, text, idx or a generator.");
        }

        HostSettings.RejectUnknown(root);
        return options with { Ineffective = IneffectiveSettings.InNode(root, options) };
    }
}

internal static class NodeSettings
{
    public static NodeOptions Defaults { get; } = new() { Federation = FederationSettings.Defaults, Kit = ".", Seeds = [], Proxy = "environment", State = "state" };

    public static SettingSection<NodeOptions> Section { get; } = new SettingSection<NodeOptions>()
        .Set("kit", HostSettings.Place, o => o.Kit, "The directory with this node's certificate and key and the federation's roots, from fedactors provision.")
        .Set("seeds", HostSettings.Addresses, o => o.Seeds,
            "The https addresses of seeds, one or more; required. Others are learnt from the first that answers.")
        .Set("proxy", HostSettings.Proxy, o => o.Proxy,
            "How seeds are dialled. environment: through the HTTP proxy of HTTPS_PROXY or ALL_PROXY, but for what NO_PROXY names and for this machine. "
            + "\"http://proxy.example:3128\" (or USER:PASSWORD@ before the host) is used for all seeds, whatever the environment says. none: directly.")
        .Set("membership", OneOf<NodeMembership>(), o => o.Membership,
            "member: the node is also a member of the seeds' Akka.NET cluster, over the connection that it has. guest: it takes part in rounds and nothing else. "
            + "Seeds of earlier releases, and those with as many members as they allow, take members as guests.")
        .Set("state", HostSettings.Place, o => o.State,
            "A directory that keeps a finished update until its round is committed: a node that is killed then need not train it again. This site's own models are "
            + "there too, in own-models, where the run's strategy makes some.")
        .Set("probes", HostSettings.EndpointOrNull, o => o.Probes,
            "An address and port, such as \"0.0.0.0:8080\", at which the node answers probes by plain HTTP: /livez while its process runs, /readyz with 200 while a "
            + "seed answers it and with 503 otherwise. null: the node listens nowhere.")
        .Set("centre", Whole(0, Roster.PopulationMax).OrNull(0), o => o.Centre,
            "Which part of divided data this node trains on, from 0; null takes the number in its certificate.")
        .Set("tell-examples-per-class", Flag, o => o.TellsExamplesPerClass,
            "true: tells the seeds how many examples of each class there are here. false: they learn how many there are in all, and nothing more.")
        .Set("exit-when-run-ends", Flag, o => o.ExitWhenRunEnds,
            "true: the process ends when the queue's run and all runs beside it have ended. false: it stays for the next one.")
        .Set("runs-max", Whole(1, 256), o => o.RunsMax,
            "The most runs that this node takes part in at once. It joins a further one when one of them ends, and tells the seeds "
            + "so meanwhile. A run that is declined or waits for approval here does not count.")
        .Set("training-slots", Whole(1, 256), o => o.TrainingSlots,
            "How many runs may train here at the same moment, each with its own threads and memory. A free slot goes to the run that "
            + "has used the least training time. Column statistics, scores and evaluations need no slot.")
        .Set("receipts-max", Whole(0, 10_000_000), o => o.ReceiptsMax,
            "So many receipts of counted updates are kept in the state directory, one file each; of more, the oldest is deleted. 0 keeps none.")
        .With(DataSetSettings.Rules, o => o.Rules)
        .Several(DataSetSettings.Read, (_, _) => [], () => [DataSetSettings.Entry])
        .Section("log", HostSettings.Log, o => o.Log);
}

using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

/// <summary>Reads a node's configuration: the <c>node</c> section and the settings that it shares with the run.</summary>
internal static class NodeReader
{
    /// <summary>Reads the configuration. Simulator sections are skipped and unknown settings are rejected.</summary>
    /// <param name="hasTrainer">
    /// Whether the host supplies its own trainer, in which case <c>data.source = declared</c> is allowed.
    /// </param>
    /// <exception cref="HoconException">
    /// A setting is invalid. The message gives the location, the setting, the allowed values and the fix.
    /// </exception>
    public static NodeOptions ReadNode(
        this FederationReader reader, ConfigSection root, bool hasTrainer = false, StrategyCatalogue? installed = null)
    {
        ConfigSection section = root.Section("node");
        FederationOptions own = reader.ReadForNode(root, installed);
        NodeOptions options =
            reader.NodeSection.Read(section, NodeSettings.Defaults with { Federation = own, Akka = AkkaSettings.Read(root) });
        options = options with { HasDefaultDataSet = options.DataSets.Count == 0 || root.HasValue("data") };
        if (options.Seeds.Count == 0)
        {
            throw section.Error("seeds",
                "found no seed node; expected one or more https addresses, for example seeds = "
                + $"[\"https://seed.example:7443\"]. {ReferenceConfiguration.HowToStart}");
        }

        if (options.Federation.Data.Source == DataSource.Declared && !options.Federation.SyntheticTraining && !hasTrainer)
        {
            throw root.Error("data.source",
                "found \"declared\", which is only for seed nodes without data. A node needs training examples: use csv, "
                + "pictures, text, idx or a generator.");
        }

        HostSettings.RejectUnknown(root);
        options = reader.Module.CompleteNode(root, options);
        return options with
        {
            Ineffective = IneffectiveSettings.InNode(root, options), Federation = WithHiddenPaths(options, root),
        };
    }

    private static FederationOptions WithHiddenPaths(NodeOptions node, ConfigSection root)
    {
        // The files that set these can hold passwords.
        string[] settings = ["node", "node.seeds", "node.proxy", "node.data-sets", "data.sql.connection"];
        IEnumerable<string> files = settings.Select(root.OriginOf).Where(origin => origin.Line > 0).Select(origin => origin.File);
        FederationOptions own = node.Federation;
        SourceOptions[] named = [.. node.DataSets.Select(set => set.Data)];
        IEnumerable<string> connections = named.Append(own.Data).SelectMany(data => data.ListSecretFiles());
        SandboxOptions sandbox = own.Trainer.Sandbox with
        {
            Secrets = [node.Kit, node.State, .. files, .. connections],
            DataSets = named.Append(own.Data).SelectMany(data => data.ListPaths()),
            NamedDataSets = named.SelectMany(data => data.ListPaths()),
        };
        return own with { Trainer = own.Trainer with { Sandbox = sandbox } };
    }
}

internal static class NodeSettings
{
    public static NodeOptions Defaults { get; } = new() { Federation = FederationSettings.Defaults, Kit = ".", Seeds = [], Proxy = "environment", State = "state" };

    /// <param name="added">A module's settings.</param>
    public static SettingSection<NodeOptions> CreateSection(
        SettingSection<NodeOptions> added) => new SettingSection<NodeOptions>()
        .Set("kit", HostSettings.Place, o => o.Kit,
            "The directory that contains this node's certificate and key and the federation's root certificates, as written by "
            + "fedactors provision.")
        .Set("seeds", HostSettings.Addresses, o => o.Seeds,
            "The addresses of one or more seed nodes; required. The node discovers the other seed nodes from the first "
            + "one that responds.")
        .Set("proxy", HostSettings.Proxy, o => o.Proxy,
            "How the node connects to seed nodes. \"environment\" uses the HTTP proxy in HTTPS_PROXY or ALL_PROXY, except for "
            + "this machine and the hosts in NO_PROXY. \"none\" connects directly. An address such as "
            + "\"http://proxy.example:3128\", optionally with USER:PASSWORD@ before the host, uses that proxy regardless of "
            + "the environment.")
        .Set("membership", OneOf<NodeMembership>(), o => o.Membership,
            "Whether the node joins the seed nodes' Akka.NET cluster. \"member\": the node joins over its existing connection. "
            + "\"guest\": the node takes part in rounds without joining the cluster. A seed node that has reached "
            + "its limit of cluster members treats the node as a guest.")
        .Set("state", HostSettings.Place, o => o.State,
            "The node's state directory. It holds each finished update until its round is committed, so that a restarted node "
            + "does not have to train again. If the strategy produces personal models, they are stored in its own-models "
            + "subdirectory.")
        .Set("probes", HostSettings.EndpointOrNull, o => o.Probes,
            "The address and port, such as \"0.0.0.0:8080\", on which the node serves health probes over plain HTTP. /livez "
            + "succeeds while the process runs. /readyz returns 200 while a seed node responds, and 503 otherwise. null "
            + "disables the probes.")
        .Set("centre", Whole(0, Roster.PopulationMax).OrNull(0), o => o.Centre,
            "The zero-based index of this node's partition, if the data is partitioned. null uses the number in the node's "
            + "certificate.")
        .Set("tell-examples-per-class", Flag, o => o.TellsExamplesPerClass,
            "Whether the node reports the number of examples of each class to the seed nodes. If false, it reports only the "
            + "total.")
        .Set("exit-when-run-ends", Flag, o => o.ExitWhenRunEnds,
            "Whether the process exits when the queued run and all concurrent runs have ended. If false, it waits for the next "
            + "run.")
        .Set("runs-max", Whole(1, 256), o => o.RunsMax,
            "The maximum number of runs in which this node takes part at the same time. Further runs wait until one ends, and "
            + "the node reports to the seed nodes that they are waiting. Runs that are declined or awaiting approval do not "
            + "count.")
        .Set("training-slots", Whole(1, 256), o => o.TrainingSlots,
            "The number of runs that may train on this node at the same time, each with its own threads and memory. A free "
            + "slot goes to the run that has used the least training time. Column statistics, scores and evaluations do not "
            + "need a slot.")
        .Set("python-environments", Texts, o => o.PythonEnvironments,
            "Further Python interpreters for code that a run brings, by absolute path. The node uses the first that meets the "
            + "code's requirements, starting with trainer.python. It never installs packages.")
        .Set("receipts-max", Whole(0, 10_000_000), o => o.ReceiptsMax,
            "The maximum number of update receipts kept in the state directory, one file each. The oldest is deleted first. 0 "
            + "keeps none.")
        .Section("emulate", MachineSettings.Section, o => o.Emulate,
            "Makes this node behave like a weaker device, with the settings of a site in a fleet. Slowdowns count from the "
            + "node's first task in a run, and joins and outages from its start. Only the node's own configuration can set this.")
        .With(added, o => o, (_, v) => v)
        .Section("log", HostSettings.Log, o => o.Log);
}

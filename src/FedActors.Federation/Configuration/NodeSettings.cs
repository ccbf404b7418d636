using static FedActors.Federation.Configuration.SettingType;

namespace FedActors.Federation.Configuration;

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

    public bool TellsExamplesPerClass { get; init; }

    public bool ExitWhenRunEnds { get; init; }

    /// <summary>What may be learnt about this node's examples over all tasks; null keeps the account and sets no bound.</summary>
    public ExampleBudget? ExampleBudget { get; init; }

    public bool TellsLosses { get; init; }

    /// <summary>What the node takes part in; null for anything.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>What may leave the node beside its updates.</summary>
    public MetricsPolicy Tells => MetricsPolicy.Of(Policy);

    public int ReceiptsMax { get; init; } = 10_000;

    /// <summary>Akka.NET's own settings for the process's part in the cluster, as JSON.</summary>
    public string Akka { get; init; } = "{}";

    public LogOptions Log { get; init; } = new();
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
        if (options.Seeds.Count == 0)
        {
            throw section.Error("seeds", "found no seed; wanted is the https address of one or more, for example seeds = [\"https://seed.example:7443\"].");
        }

        if (options.Federation.Data.Source == DataSource.Declared && !options.Federation.SyntheticTraining && !hasTrainer)
        {
            throw root.Error("data.source", "found declared, which is for seeds without data; a node trains on examples: use csv, pictures, text, idx or a generator.");
        }

        HostSettings.RejectUnknown(root);
        return options;
    }
}

internal static class NodeSettings
{
    // An epsilon of 0 stands for no bound.
    private static readonly SettingSection<ExampleBudget> Budget = new SettingSection<ExampleBudget>()
        .Set("epsilon-max", Number(above: 0, max: 1e6).OrNull(1), o => o.EpsilonMax == 0 ? null : o.EpsilonMax, (o, v) => o with { EpsilonMax = v ?? 0 },
            "A task that would bring epsilon above this is refused before it trains, and so is each one without example privacy. null sets no bound.")
        .Set("delta", Number(above: 0, below: 1), o => o.Delta,
            "The delta at which epsilon is computed here, whatever a task says; below one over the examples.");

    private static readonly SettingSection<NodeOptions> ExamplePrivacy = new SettingSection<NodeOptions>()
        .With(Budget, o => o.ExampleBudget ?? new ExampleBudget(0, 1e-5), (o, v) => o with { ExampleBudget = v.EpsilonMax == 0 ? null : v })
        .Set("tell-losses", Flag, o => o.TellsLosses,
            "true: training losses and evaluations on these examples leave the node even then, and nothing protects them.");

    private static readonly SettingSection<NodeOptions> Policy = new SettingSection<NodeOptions>()
        .Set("enabled", Flag, o => o.Policy is not null, (o, v) => o with { Policy = v ? new SitePolicy() : null },
            "false: no rule holds. Left out, a policy with any other setting is in force.")
        .With(PolicySettings.Section, o => o.Policy ?? new SitePolicy(), (o, v) => o.Policy is null ? o : o with { Policy = v });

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
        .Section("example-privacy", ExamplePrivacy, o => o, (_, v) => v,
            "The account of what this node's examples have revealed, in node.state/example-ledger.json: written before each task with training.example-privacy, "
            + "whatever run it is for. Keep the file as long as the data.")
        .Set("exit-when-run-ends", Flag, o => o.ExitWhenRunEnds, "true: the process ends when the run has ended. false: it stays for the next one.")
        .Set("receipts-max", Whole(0, 10_000_000), o => o.ReceiptsMax,
            "So many receipts of counted updates are kept in the state directory, one file each; of more, the oldest is deleted. 0 keeps none.")
        .Then((section, o) => o with { Policy = section.HasValue("policy") ? new SitePolicy() : null })
        .Section("policy", Policy, o => o, (_, v) => v,
            "What this node takes part in, judged here before anything is fetched or trained. A policy that has any setting is in force and allows only what it "
            + "names; a task that breaks a rule is declined with the rule's name and nothing else. Without one the node takes part in anything.")
        .Then((section, o) => o.Policy is null || IsBounded(o.Policy, o.ExampleBudget) ? o : throw section.Error("policy.privacy.required",
            $"found {Kebab(o.Policy.PrivacyRequired)} without a bound, which the least noise would satisfy; wanted beside it is one of epsilon-max, total-epsilon-max and noise-min, for example epsilon-max = 8."))
        .Section("log", HostSettings.Log, o => o.Log);

    /// <summary>Whether a policy that wants privacy also says how much; the node's own account of its examples may say it too.</summary>
    private static bool IsBounded(SitePolicy policy, ExampleBudget? budget) =>
        policy is { PrivacyRequired: PrivacyUnit.None } or { EpsilonMax: not null } or { TotalEpsilonMax: not null } or { NoiseMin: not null }
        || (policy.PrivacyRequired == PrivacyUnit.Example && budget is not null);
}

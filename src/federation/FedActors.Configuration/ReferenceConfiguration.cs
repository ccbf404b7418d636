namespace FedActors.Configuration;

internal static class ReferenceConfiguration
{
    /// <summary>What to tell someone who starts a process from one of these files.</summary>
    public const string HowToStart =
        "To start a cluster on this machine, run `fedactors init --to trial anna ben carla`, and then `fedactors up trial`.";

    public static SettingFile DescribeRun(SettingSection<FederationOptions> section) => new(
        "reference.conf",
        """
        Every setting of a federated run, with its description and default. A run file needs only the settings that differ.
        The simulator's sections (devices, cluster, network, membership, faults, table) are in simulation.conf.
        """,
        section.Describe(FederationSettings.Defaults));

    public static SettingFile Seed => field ??= new(
        "seed.conf",
        $$"""
        Every setting of a seed node (fedactors seed --config FILE), with its description and default. A file needs only the
        settings that differ. The same file also describes the run, with the settings of reference.conf. Write them here, or
        include the run file, which nodes, `fedactors run` and `fedactors simulate` can also use. All seed nodes of a
        federation must describe the run identically, or they refuse to lead it. Of the clients section, only heartbeat
        applies here: the seed node sends it to each node that connects.

        This file starts no seed node by itself, because each process needs a kit with its certificate.
        {{HowToStart}}

          include "quickstart.conf"
          seed-node { advertise = "https://seed-1.example:7443" }

        Relative paths are resolved against the file that contains them.
        """,
        [
            new SettingEntry("seed-node", "", "", "", SeedSettings.Section.Describe(SeedSettings.Defaults))
                .Within(SettingScope.Of(SettingPlace.Seed | SettingPlace.Region)),
            AkkaSettings.Entry,
        ]);

    public static SettingFile DescribeNode(SettingSection<NodeOptions> section) => new(
        "node.conf",
        $$"""
        Every setting of a node (fedactors node --config FILE), with its description and default. A file needs only the
        settings that differ. The same file also describes the node's data and model, with these settings of reference.conf:
        data, partition, model, training.synthetic, clients, threads and seed (the run's random seed, for generated data).
        Other run settings cause a warning, unless they come from an included run file.

        This file starts no node by itself, because each process needs a kit with its certificate.
        {{HowToStart}}

        The seed node sends the training and clipping settings with every task. If this file also sets training.clip-norm,
        the smaller norm applies. The node's model must match the run's. If its tensors differ, the node reports the
        difference and stops; a node that has already taken part in another run skips this run instead.

          node.seeds = ["https://seed-1.example:7443"]
          data { source = csv, csv { file = "patients.csv", label = outcome, test-share = 0 } }

        A node uses all of its data, because data.centres defaults to 1 in a node's file. For a trial on one machine,
        data.centres = 4 partitions the data as `fedactors run` does, and the node uses one partition.

        A table is read with the run's schema, or the schema that the sites agree on (docs/reference/tables.md). Without a schema,
        columns are matched by position and scaled using the node's own rows. In that case, declare any levels that a site
        may lack in data.csv.categories, identically at all sites.

        Relative paths are resolved against the file that contains them.
        """,
        [new SettingEntry("node", "", "", "", section.Describe(NodeSettings.Defaults)).Within(Scopes.Nodes), AkkaSettings.Entry]);
}

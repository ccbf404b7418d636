namespace FedActors.Configuration;

internal static class ReferenceConfiguration
{
    public static SettingFile Run { get; } = new(
        "reference.conf",
        """
        Every setting of a federated run with its default, and what it does. A configuration file needs only what differs from this.
        The simulator's own sections (devices, cluster, network, membership, faults, table) are in simulation.conf.
        """,
        FederationSettings.Section.Describe(FederationSettings.Defaults));

    public static SettingFile Seed { get; } = new(
        "seed.conf",
        """
        Every setting of a seed process with its default, and what it does: fedactors seed --config FILE. A file needs only what differs from this.
        The same file describes the run, with all settings of reference.conf: write them here, or include the run's file, which the node trials,
        `fedactors run` and `fedactors simulate` can use too. All seeds of a federation describe the run alike, or they refuse to lead it.
        Of clients, heartbeat (1 s) counts here: each node is told when it connects.

          include "quickstart.conf"
          seed-node { advertise = "https://seed-1.example:7443" }

        Relative paths start at the file that has them.
        """,
        [
            new SettingEntry("seed-node", "", "", "", SeedSettings.Section.Describe(SeedSettings.Defaults))
                .Within(SettingScope.Of(SettingPlace.Seed | SettingPlace.Region)),
            AkkaSettings.Entry,
        ]);

    public static SettingFile Node { get; } = new(
        "node.conf",
        """
        Every setting of a worker node with its default, and what it does: fedactors node --config FILE. A file needs only what differs from this.
        The same file says what the node trains on, with these sections of reference.conf: data, partition, model, training.synthetic, clients, threads,
        and seed (the run's, which draws generated data). Other settings of a run get a warning, unless they come from the run's file by an include.
        How long and how fast it trains, and how updates are clipped, the seed tells it with every
        task; a training.clip-norm in this file is a bound of the node's own, and the tighter of the two holds. The model has to be the run's: a node
        whose tensors differ says which, and stops; one that has taken part in a run before passes this one over.

          node.seeds = ["https://seed-1.example:7443"]
          data { source = csv, csv { file = "patients.csv", label = outcome, test-share = 0 } }

        The data are this node's own as long as data.centres is 1, as it is for nodes unless the file says otherwise. For a trial on one machine,
        data.centres = 4 divides them as `fedactors run` does, and the node takes one part. A table is read by the schema that the run has or its sites
        agree on (docs/TABLES.md). Where there is none, columns are taken by position and scaled by the node's own rows; what one centre may lack is
        then declared in data.csv.categories, alike in all.

        Relative paths start at the file that has them.
        """,
        [new SettingEntry("node", "", "", "", NodeSettings.Section.Describe(NodeSettings.Defaults)).Within(Scopes.Nodes), AkkaSettings.Entry]);
}

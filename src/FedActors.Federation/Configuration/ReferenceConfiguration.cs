namespace FedActors.Federation.Configuration;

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

/// <summary>A setting or a section as people read of it: what reference, documentation and help are made of.</summary>
/// <param name="Sentence">What it does; lines of a table keep their breaks.</param>
/// <param name="Type">What it may be; empty for a section.</param>
/// <param name="Default">What it is unless a file says so; empty for a section.</param>
/// <param name="Inner">The settings of a section, or of each section of a list.</param>
internal sealed record SettingEntry(string Name, string Sentence, string Type, string Default, IReadOnlyList<SettingEntry> Inner)
{
    public bool IsSection => Type.Length == 0;

    /// <summary>Where it takes effect; null for a section.</summary>
    public SettingScope? Scope { get; init; }

    /// <summary>Whether the section around it sets it to its default.</summary>
    public Func<ConfigSection, bool>? IsDefault { get; init; }

    /// <summary>The same setting, or all settings of the section, with a narrower scope.</summary>
    public SettingEntry Within(SettingScope scope) =>
        IsSection ? this with { Inner = [.. Inner.Select(inner => inner.Within(scope))] } : this with { Scope = Scope is null ? scope : scope & Scope };

    /// <summary>The setting, or all settings of the section, by their paths.</summary>
    public IEnumerable<(string Path, SettingEntry Entry)> Settings =>
        IsSection ? Inner.SelectMany(inner => inner.Settings).Select(each => ($"{Name}.{each.Path}", each.Entry)) : [(Name, this)];
}

/// <summary>A configuration file that explains every setting: each with its default below its sentence.</summary>
/// <param name="Name">The file's name in <c>hocon</c>.</param>
/// <param name="Head">What is said of them all; its lines keep their breaks.</param>
internal sealed record SettingFile(string Name, string Head, IReadOnlyList<SettingEntry> Entries)
{
    public IEnumerable<(string Path, SettingEntry Entry)> Settings => Entries.SelectMany(entry => entry.Settings);

    /// <summary>A text in lines of bounded length; one that has line breaks keeps them.</summary>
    public static IEnumerable<string> Lines(string text, int width)
    {
        if (text.Contains('\n', StringComparison.Ordinal))
        {
            return text.Split('\n');
        }

        var lines = new List<string>();
        while (text.Length > width && text.LastIndexOf(' ', width) is > 0 and var end)
        {
            lines.Add(text[..end]);
            text = text[(end + 1)..];
        }

        return [.. lines, text];
    }
}

namespace FedActors.Core.Findings;

// Findings on how a run in one process differs from the real federation. They are raised while its settings are read.
[JsonDerivedType(typeof(KeyUnused), "key-unused")]
[JsonDerivedType(typeof(SettingsNotSimulated), "settings-not-simulated")]
internal partial record Finding
{
    /// <summary>A column names each row's site, but the partition does not follow it.</summary>
    public sealed record KeyUnused(string Column, int Sites) : Note
    {
        public override string Describe() => $"data.csv.key names the column \"{Column}\", but the rows are divided among "
            + $"{Sites} sites regardless of it, so a dropout can look harmless. Set partition.kind = natural, and data.centres "
            + "to the number of sites in that column.";
    }

    /// <summary>Settings of the sites' nodes that a rehearsal of their folder does not apply.</summary>
    public sealed record SettingsNotSimulated(IReadOnlyList<string> Sites, IReadOnlyList<string> Settings) : Note
    {
        public override string Describe() =>
            $"the simulation does not apply these settings of {string.Join(", ", Sites)}: {string.Join(", ", Settings)}.";
    }
}

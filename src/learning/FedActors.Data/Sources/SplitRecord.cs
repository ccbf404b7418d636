namespace FedActors.Data.Sources;

/// <summary>
/// The settings that chose a model's test rows. A run with an equal record tests on rows that are new to the model.
/// </summary>
/// <param name="Settings">The settings as a run file states them. Model files store this text, so it must not change.</param>
internal sealed record SplitRecord(string Settings)
{
    /// <summary>Stands for a model that may have learnt from any row.</summary>
    public static SplitRecord Unknown { get; } = new("unknown");

    /// <summary>Stands for a model that was fitted again with its test rows, and so has learnt from all rows.</summary>
    public static SplitRecord Refitted { get; } = new("refitted");

    /// <param name="kind">The split that the run uses, which can differ from the one that it has asked for.</param>
    public static SplitRecord Describe(DataOptions data, SplitKind kind, ulong seed)
    {
        string share = $"data.test-share = {data.TestShare}";
        if (data.TestShare == 0 || kind == SplitKind.Shuffled)
        {
            return Unknown;
        }

        if (data.TimeColumn is { } time)
        {
            return new($"data.time-column = \"{time}\", {share}");
        }

        return new(kind == SplitKind.Shared ? $"data.split = shared, {share}" : $"data.split = stable, {share}, seed = {seed}");
    }

    /// <param name="hasGroups">Null if the sites have not said so.</param>
    public SplitRecord NoteGroups(bool? hasGroups)
    {
        string groups = hasGroups == true ? "with data.csv.group" : "without data.csv.group";
        return this == Unknown || hasGroups is null ? this : new($"{Settings}, {groups}");
    }

    /// <summary>Whether the records are equal. Groups count only if both mention them.</summary>
    public bool Matches(SplitRecord other) => this == other || Extends(other) || other.Extends(this);

    private bool Extends(SplitRecord other) => this == other.NoteGroups(true) || this == other.NoteGroups(false);
}

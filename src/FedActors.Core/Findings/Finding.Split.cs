namespace FedActors.Core.Findings;

// Findings on whether the test rows are new to the model. They are raised when the sites have described their tables.
[JsonDerivedType(typeof(CopiedRows), "copied-rows")]
[JsonDerivedType(typeof(EarlierSplit), "earlier-split")]
[JsonDerivedType(typeof(LostRecord), "lost-record")]
[JsonDerivedType(typeof(UnrecognisedRows), "unrecognised-rows")]
[JsonDerivedType(typeof(SampledRows), "sampled-rows")]
[JsonDerivedType(typeof(SeenRows), "seen-rows")]
internal partial record Finding
{
    /// <param name="Tables">The sites, or the one file of a run in one process.</param>
    public sealed record CopiedRows(IReadOnlyList<string> Tables) : Question
    {
        public static Finding[] Find(IReadOnlyList<string> tables) => tables is [] ? [] : [new CopiedRows(tables)];

        public override string Explain() =>
            $"many rows of {string.Join(", ", Tables)} are duplicates, as if a table had been appended twice, so scores and "
            + "intervals would be too optimistic. Remove the copies, or set data.csv.group to the column that identifies a "
            + "person.";

        public override string WriteAnswer() => "data.csv.confirmed-copies=true";

        // A site that has answered reports no copies.
        private protected override bool IsAnswered(IReadOnlyList<Confirmation> given) => false;
    }

    /// <summary>Only stored results have this: older nodes kept the run from the shared hold-out that it needed.</summary>
    public sealed record EarlierSplit(IReadOnlyList<string> Sites) : Note
    {
        public override string Describe() =>
            $"the test rows are chosen as in an earlier release, which runs at {string.Join(", ", Sites)}. With groups or many "
            + "identical rows, that can harm the model, its scores and later scores. Upgrade all nodes, and train again.";
    }

    /// <summary>Nodes have no record of a run that their sites have answered.</summary>
    public sealed record LostRecord(IReadOnlyList<string> Sites) : Note
    {
        public static Finding[] Find(IReadOnlyList<string> sites) => sites is [] ? [] : [new LostRecord(sites)];

        public override string Describe() =>
            $"the record of earlier runs is lost or out of date at {string.Join(", ", Sites)}. Earlier models may have been "
            + "trained on the test rows there, and from now on the node holds back some rows from each exact run.";
    }

    /// <summary>Nodes cannot tell which of their rows they have seen before.</summary>
    public sealed record UnrecognisedRows(IReadOnlyList<string> Sites) : Note
    {
        public static Finding[] Find(IReadOnlyList<string> sites) => sites is [] ? [] : [new UnrecognisedRows(sites)];

        public override string Describe() =>
            $"the rows of earlier runs cannot be recognised in the present table of {string.Join(", ", Sites)}, so earlier "
            + "models may have been trained on the test rows there. Ask the steward to check the export, or to declare a key.";
    }

    /// <summary>A node lacks the memory for its table, and uses one in so many rows.</summary>
    public sealed record SampledRows(string Site, int Stride) : Note
    {
        public override string Describe() =>
            $"{Site} takes part with one in {Stride} of its rows, because its node lacks the memory for all. The model and its "
            + "scores give that site less weight. Ask the steward for more memory, or use fewer columns.";
    }

    /// <summary>The model in <c>model.from</c> had other test rows than this run.</summary>
    /// <param name="Settings">The settings that give its test rows; null if there are none.</param>
    public sealed record SeenRows(string? Settings) : Note
    {
        public override string Describe()
        {
            string advice = Settings is null
                ? "Its own test rows are not known, so trust only its scores at new sites, or on later rows (data.where)."
                : $"To use its own test rows, set {Settings}.";
            return "the model in model.from may have been trained on these test rows, so the scores can be too optimistic. "
                + advice;
        }
    }
}

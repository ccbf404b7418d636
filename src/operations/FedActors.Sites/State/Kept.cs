namespace FedActors.Sites.State;

/// <summary>The metadata stored with the values of a finished update.</summary>
internal sealed record Kept
{
    public required string Setting { get; init; }

    public string? Run { get; init; }

    public required int Round { get; init; }

    public required string Model { get; init; }

    public required ulong RunSeed { get; init; }

    public required LocalTraining Local { get; init; }

    /// <summary>The update's metadata. Null in files from earlier releases, which store these fields at the top level.</summary>
    public UpdateNote? Note { get; init; }

    /// <summary>The layout of a compressed update's vector; null if the values are stored uncompressed.</summary>
    public UpdateParts? Compressed { get; init; }

    public static Kept Of(FinishedUpdate update, string setting) => new()
    {
        Setting = setting,
        Run = update.Run,
        Round = update.Round.Value,
        Model = update.Model.ToString(),
        RunSeed = update.RunSeed,
        Local = update.Local,
        Note = update.Update.Note,
        Compressed = (update.Update.Coded as CodedUpdate)?.Plan.Parts,
    };
}

internal sealed record KeptMemory(DateOnly Day, int BegunToday, string LastRun, int LastRound, IReadOnlyList<KeptMemory.Run> Runs, double Spent = 0, IReadOnlyList<string>? Opened = null)
{
    public IReadOnlyList<Sha256Digest>? Cohorts { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? Sums { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? TagKey { get; init; }

    public static KeptMemory Of(SiteState state) => new(
        state.Day, state.BegunToday, state.LastBegun.RunId ?? "", state.LastBegun.Round.Value,
        [.. state.Runs.Select(run => Run.Of(run.RunId, run.Seen))], state.Spent.InverseSquares, [.. state.Opened.Select(model => model.ToString())])
    {
        Cohorts = state.Cohorts,
        Sums = state.Sums.Count == 0 ? null : state.Sums.SelectMany(sum => sum.ToBytes()).ToArray(),
        TagKey = state.TagKey,
    };

    public SiteState State() => new(
        Day, BegunToday, (LastRun, new RoundNumber(LastRound)),
        [.. (Runs ?? throw new FormatException("\"runs\" is missing")).Select(run => (run.Name, run.Seen()))],
        Spent >= 0 && double.IsFinite(Spent) ? new SpentPrivacy(Spent) : throw new FormatException($"\"spent\" is {Spent}; it must be 0 or more"))
    {
        Opened = [.. (Opened ?? []).Select(Sha256Digest.Parse)],

        // Earlier releases kept the cohorts among the models, from which they cannot be told apart.
        Cohorts = Cohorts ?? [.. (Opened ?? []).Select(Sha256Digest.Parse)],
        Sums = OpenedSum.ReadAll(Sums ?? []) ?? throw new FormatException("\"sums\" is cut off"),
        TagKey = TagKey is null or { Length: SiteState.TagKeyLength } ? TagKey
            : throw new FormatException($"\"tagKey\" must have {SiteState.TagKeyLength} bytes"),
    };

    internal sealed record Run(
        string Name, int Committed, string? NextModel, int Revealed = 0, int Reveals = 0, string? Record = null, int Begun = 0, string? BegunModel = null, string? Flaw = null,
        bool Linked = false)
    {
        public static Run Of(string name, SeenRun seen) => new(
            name, seen.Committed.Value, seen.NextModel?.ToString(), seen.Revealed.Value, seen.Reveals, seen.Record?.ToString(), seen.Begun.Value, seen.BegunModel?.ToString(), seen.Flaw, seen.IsLinked);

        public SeenRun Seen() => new(new RoundNumber(Committed), Digest(NextModel), new RoundNumber(Revealed), Reveals)
        {
            Record = Digest(Record), Begun = new RoundNumber(Begun), BegunModel = Digest(BegunModel), Flaw = Flaw, IsLinked = Linked,
        };

        private static Sha256Digest? Digest(string? text) => text is null ? null : Sha256Digest.Parse(text);
    }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, IgnoreReadOnlyProperties = true, Converters = [typeof(RecordConverters.OfDigest)])]
[JsonSerializable(typeof(Kept))]
[JsonSerializable(typeof(UpdateNote))]
[JsonSerializable(typeof(KeptMemory))]
internal sealed partial class StateJson : JsonSerializerContext;

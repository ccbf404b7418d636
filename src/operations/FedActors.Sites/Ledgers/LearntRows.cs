namespace FedActors.Sites.Ledgers;

/// <summary>The rows that a run may have learnt from.</summary>
/// <param name="Revision">
/// The first revision of the table that the run has learnt from. It is 0 for runs before the record whose sides still hold.
/// </param>
/// <param name="Known">The number of <see cref="KnownRows"/> in that revision.</param>
/// <param name="Bits">One bit for each known row.</param>
internal sealed record LearntRows(int Revision, int Known, byte[] Bits)
{
    public const string Folder = "rows";

    /// <summary>The name that stands for all runs that the record does not know. No run can have it.</summary>
    public const string UnknownRuns = "";

    /// <summary>Whether the run chooses its test rows itself, by their times or values, so that they are among these.</summary>
    public bool IncludesTestRows { get; init; }

    /// <summary>A run that the site has answered before this one, and of which it has lost the record; null if none.</summary>
    public string? LostRun { get; init; }

    /// <summary>Whether the run's list is lost. Even a row that seems new may then have been absent only for a while.</summary>
    public bool IsForgotten { get; init; }

    /// <summary>The secret of <see cref="ForgottenAnswers"/> if the run is forgotten; otherwise null.</summary>
    public ulong? Secret { get; init; }

    private bool IsEmpty => !Bits.AsSpan().ContainsAnyExcept((byte)0);

    public static LearntRows Create(KnownRows known, IEnumerable<int> places)
    {
        var bits = new byte[(known.Ids.Length + 7) / 8];
        foreach (int place in places)
        {
            bits[place / 8] |= Mask(place);
        }

        return new(known.Revision, known.Ids.Length, bits);
    }

    public static bool Exist(string state, string run) => File.Exists(Locate(state, run));

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static LearntRows? Read(string state, string run)
    {
        string path = Locate(state, run);
        try
        {
            return File.Exists(path)
                ? JsonSerializer.Deserialize(DurableFile.ReadAllBytes(path), RowHistoryJson.Default.LearntRows)
                    ?? throw new JsonException()
                : null;
        }
        catch (JsonException)
        {
            throw KnownRowsFile.ReportDamage(path);
        }
    }

    /// <summary>Returns whether there was anything to delete.</summary>
    public static bool DeleteAll(string state)
    {
        string[] files = Directory.GetFiles(Path.Combine(state, Folder), "*.json");
        Array.ForEach(files, File.Delete);
        return files is not [];
    }

    public bool Contains(int place) => place / 8 < Bits.Length && (Bits[place / 8] & Mask(place)) != 0;

    public void Write(string state, string run) =>
        DurableFile.Replace(Locate(state, run), file => JsonSerializer.Serialize(file, this, RowHistoryJson.Default.LearntRows));

    /// <summary>Adds the rows of a later reading. Returns this instance if they add nothing.</summary>
    public LearntRows Join(LearntRows later)
    {
        byte[] bits = [.. later.Bits, .. new byte[Math.Max(0, Bits.Length - later.Bits.Length)]];
        for (int at = 0; at < Bits.Length; at++)
        {
            bits[at] |= Bits[at];
        }

        bool addsNothing = later.IsEmpty || bits.SequenceEqual(Bits);
        if (addsNothing && later is { LostRun: null, IsForgotten: false })
        {
            return this;
        }

        return (IsEmpty ? later : this) with
        {
            Bits = bits, LostRun = later.LostRun ?? LostRun, IsForgotten = IsForgotten || later.IsForgotten,
        };
    }

    public LearntRows Without(IEnumerable<int> places)
    {
        byte[] bits = [.. Bits];
        foreach (int place in places.Where(Contains))
        {
            bits[place / 8] ^= Mask(place);
        }

        return this with { Bits = bits };
    }

    private static byte Mask(int place) => (byte)(1 << (place % 8));

    private static string Locate(string state, string run) =>
        Path.Combine(state, Folder, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(run))}.json");
}

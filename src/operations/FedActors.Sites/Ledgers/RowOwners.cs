namespace FedActors.Sites.Ledgers;

/// <summary>
/// The person behind each row fingerprint that the site has seen. It is stored, because the rows of a person who has left the
/// table must still count as one. An unknown row is a person of its own. Immutable.
/// </summary>
internal sealed class RowOwners
{
    private readonly Dictionary<ulong, ulong> _personOf;

    private RowOwners(Dictionary<ulong, ulong> personOf) => (_personOf, Known) = (personOf, People.Of(personOf.Values));

    public static RowOwners None { get; } = new([]);

    /// <summary>The people behind all known rows.</summary>
    public People Known { get; }

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static RowOwners Read(string path) => !File.Exists(path) ? None
        : File.ReadAllBytes(path) is var bytes && bytes.Length % (2 * sizeof(ulong)) == 0
            ? new(MemoryMarshal.Cast<byte, ulong>(bytes.AsSpan()).ToArray().Chunk(2).DistinctBy(pair => pair[0])
                .ToDictionary(pair => pair[0], pair => pair[1]))
        : throw new MalformedInputException(path, "this file, which records the rows of each person, is damaged. Restore it "
            + "from a backup, or delete it to discard the record.");

    /// <summary>Returns these owners together with more rows, and stores the result durably if any row is new.</summary>
    public RowOwners With(IEnumerable<(ulong Row, ulong Person)> rows, string path)
    {
        if (rows.Where(each => PersonOf(each.Row) != each.Person).ToList() is not [_, ..] fresh)
        {
            return this;
        }

        var all = new Dictionary<ulong, ulong>(_personOf);
        fresh.ForEach(each => all[each.Row] = each.Person);
        ulong[] pairs = [.. all.SelectMany(each => new[] { each.Key, each.Value })];
        DurableFile.CreateDirectory(Path.GetDirectoryName(path)!);
        DurableFile.Replace(path, file => file.Write(MemoryMarshal.AsBytes(pairs.AsSpan())));
        return new(all);
    }

    /// <summary>Counts the people behind distinct rows, up to a limit.</summary>
    public int Count(IEnumerable<ulong> rows, int limit) => rows.Select(PersonOf).Distinct().Take(limit).Count();

    /// <summary>Returns all given rows of the first few people who have no row in <paramref name="counted"/>.</summary>
    public ulong[] OfMorePeople(ulong[] rows, IEnumerable<ulong> counted, int people)
    {
        HashSet<ulong> chosen = [.. rows.Select(PersonOf).Except(counted.Select(PersonOf)).Take(people)];
        return Array.FindAll(rows, row => chosen.Contains(PersonOf(row)));
    }

    public ulong PersonOf(ulong row) => _personOf.GetValueOrDefault(row, row);
}

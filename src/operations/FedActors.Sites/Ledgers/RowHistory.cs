using FedActors.Analyses.Pooling;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Records which rows of a data set each run has used, as files of row ids. This prevents differencing attacks: two
/// answers over nearly the same rows would reveal the rows in which they differ. All runs on the data set share one thread-safe
/// instance. A method that is given a run's <see cref="RowChanges"/> also guards corrected values and doubtful rows.
/// </summary>
internal sealed class RowHistory(string directory, int cellMin)
{
    private const string Folder = "answered-rows";

    private static readonly ConditionalWeakTable<ulong[], ulong[]> SortedCopies = [];

    private readonly Lock _gate = new();
    private readonly List<RowClaim> _claims = [];
    private readonly AnswerFolder _folder = new(directory);
    private readonly Dictionary<string, RowHistory> _others = [];

    /// <summary>The people behind the rows, as far as <see cref="Identify"/> has been told.</summary>
    public RowOwners Owners { get; private set; } = RowOwners.None;

    /// <summary>Row sets whose sizes differ by this much differ by enough people.</summary>
    private int RowsMin => Owners.Known.RowsMin(cellMin);

    /// <summary>Opens the history in a data set's state directory.</summary>
    public static RowHistory In(string state, int cellMin) => new(Path.Combine(state, Folder), cellMin);

    /// <summary>Returns the latest revision of the table that a data set's answers name, or 0.</summary>
    public static int FindLatestRevision(string state) => new AnswerFolder(Path.Combine(state, Folder)).FindLatestRevision();

    /// <summary>Opens a separate history of the same people.</summary>
    public RowHistory OpenAnother(string folder)
    {
        using Lock.Scope turn = _gate.EnterScope();
        RowHistory other = _others[folder] = _others.GetValueOrDefault(folder) ?? new(folder, cellMin);
        other.Owners = Owners;
        return other;
    }

    /// <summary>Records the person of each row of a table with groups. Call it before checking a run on that table.</summary>
    public void Identify(IEnumerable<(ulong Row, ulong Person)> rows)
    {
        string path = _folder.Locate("people");
        using Lock.Scope turn = _gate.EnterScope();
        Owners = (Owners == RowOwners.None ? RowOwners.Read(path) : Owners).With(rows, path);
    }

    /// <summary>
    /// Reserves the <see cref="Usable"/> rows for a run, or returns null if there are none. The rows count as used until the
    /// claim is disposed, so that two concurrently admitted runs cannot differ by only a few rows.
    /// </summary>
    public RowClaim? Claim(ulong[] fingerprints, string? filter, Func<string, bool>? ignores = null, RowChanges? changes = null)
    {
        lock (_gate)
        {
            if (Usable(fingerprints, filter, ignores, changes) is not { } rows)
            {
                return null;
            }

            _claims.Add(new RowClaim(this, rows, filter) { Changes = changes });
            return _claims[^1];
        }
    }

    /// <summary>
    /// Returns the rows that a run may use, or null if its filter must be refused. If an earlier run had the same filter and
    /// only the data changed, the run is not refused, but some rows are withheld. New rows are withheld until there are enough
    /// of them, and additional rows are withheld if a few rows were removed or edited.
    /// </summary>
    /// <param name="filter">The canonical text of the run's filter; null for all rows.</param>
    /// <param name="ignores">
    /// Given the <see cref="Digest"/> of an earlier answer's rows, returns true to skip that answer because the caller checks
    /// it separately.
    /// </param>
    public ulong[]? Usable(ulong[] fingerprints, string? filter, Func<string, bool>? ignores = null, RowChanges? changes = null)
    {
        ulong[] rows = Sorted(fingerprints);
        if (PeopleIn(rows) < cellMin)
        {
            // Without a filter, a small row count means only that the site is small. The site may train, but discloses no
            // statistics.
            return filter is null ? rows : null;
        }

        RowAnswer[] earlier = [.. Answers().Where(answer => ignores?.Invoke(answer.Rows) != true)];
        string ownFilter = DigestOf(filter);
        RowAnswer[] sameFilter = [.. earlier.Where(answer => answer.Filter == ownFilter)];
        for (int count = -1; count != rows.Length;)
        {
            count = rows.Length;
            rows = HideChanges(HideDrift(rows, earlier, sameFilter), changes);
        }

        return IsAmong(rows, earlier) || (PeopleIn(rows) < cellMin ? filter is null : !Isolating(rows, earlier).Any())
            ? rows : null;
    }

    /// <summary>
    /// Withholds people from rows that are not <see cref="Usable"/>, until they are. A whole table or one side of a hold-out
    /// can be close to earlier sets without anybody's choice, so no other setting would help.
    /// </summary>
    public ulong[] Reduce(ulong[] fingerprints, RowChanges? changes)
    {
        ulong[] rows = Sorted(fingerprints);
        ulong[] fewer = [.. rows.Except(Owners.OfMorePeople(rows, [], cellMin))];
        return Usable(fewer, filter: null, changes: changes) ?? Reduce(fewer, changes);
    }

    /// <summary>
    /// Withholds people until no earlier answer can be subtracted to leave a few corrected values, or a few doubtful rows.
    /// </summary>
    /// <param name="rows">The sorted rows, which are returned if they are safe.</param>
    public ulong[] HideChanges(ulong[] rows, RowChanges? changes)
    {
        RowAnswer[] earlier = changes is null ? [] : Answers();
        while (PeopleIn(rows) >= cellMin && Revealing(rows, earlier, changes).Any())
        {
            rows = [.. rows.Except(Owners.OfMorePeople(rows, [], cellMin))];
        }

        return rows;
    }

    /// <summary>Reserves all of a run's rows, however close they are to other runs' rows.</summary>
    /// <param name="close">The digests of the row sets beside which these reveal a few rows.</param>
    public RowClaim ClaimAll(ulong[] fingerprints, string? filter, RowChanges? changes, out string[] close)
    {
        using Lock.Scope turn = _gate.EnterScope();
        (ulong[] rows, RowAnswer[] earlier) = (Sorted(fingerprints), Answers());
        close = [.. Near(rows, earlier).Where(answer => HasDrifted(rows, answer.Read()))
            .Concat(Isolating(rows, earlier).Concat(Revealing(rows, earlier, changes)).SelectMany(answers => answers))
            .Select(answer => answer.Rows).Distinct()];
        _claims.Add(new RowClaim(this, rows, filter)
        {
            IsPooled = close.Length > 0 || PeopleIn(rows) < cellMin, Changes = changes,
        });
        return _claims[^1];
    }

    /// <summary>Returns an order-independent digest of a set of rows.</summary>
    public static string Digest(ulong[] fingerprints) => DigestOf(Sorted(fingerprints));

    /// <summary>Whether this site's own figures for exactly these rows may be disclosed.</summary>
    public bool IsSafeAlone(ulong[] rows, string? filter, RowChanges? changes = null) =>
        PeopleIn(rows) >= cellMin && Usable(rows, filter, changes: changes)?.Length == rows.Length;

    /// <summary>Returns the recorded and the reserved row sets by their digests.</summary>
    public Dictionary<string, RowSet> Sets() => Answers().DistinctBy(answer => answer.Rows)
        .ToDictionary(answer => answer.Rows, answer => new RowSet(answer.Rows, answer.Count, new(answer.Read)));

    /// <summary>Whether column statistics have been disclosed for the rows with the given digest.</summary>
    public bool HasFigures(string digest) => _folder.Contains(NameFigures(digest));

    /// <summary>Durably records that a run uses these rows.</summary>
    /// <param name="isPooled">Whether the rows are safe only within a total over all sites.</param>
    public void Add(ulong[] fingerprints, string? filter, bool isPooled = false, RowChanges? changes = null)
    {
        ulong[] rows = Sorted(fingerprints);
        using Lock.Scope turn = _gate.EnterScope();
        if (isPooled || PeopleIn(rows) >= cellMin)
        {
            _folder.Add(rows, DigestOf(rows), DigestOf(filter), isPooled, changes?.Revision);
        }
    }

    /// <summary>
    /// Returns and durably records the column statistics that may be disclosed for these rows. In a sparse column, even very
    /// different row sets can differ in only a few values. Identical row sets can also differ in this way if a run treats some
    /// values as missing. For such a column, the previously disclosed statistics are returned again, so that their difference
    /// reveals nothing.
    /// </summary>
    public TableProfile Steady(ulong[] fingerprints, TableProfile profile)
    {
        ulong[] rows = Sorted(fingerprints);
        string digest = DigestOf(rows);
        using Lock.Scope turn = _gate.EnterScope();
        int rowsMin = RowsMin;
        ColumnProfile[] columns = [.. profile.Columns.Select(
            column => Dominance.Remove(column, Math.Clamp(column.Sample.Count / 2, cellMin, rowsMin)))];
        foreach (RowAnswer answer in Answers().DistinctBy(answer => answer.Rows).Where(answer => HasFigures(answer.Rows)))
        {
            ILookup<string, ColumnFigures> before = ReadFigures(answer.Rows)
                .ToLookup(each => each.Key.LastIndexOf('\n') is >= 0 and var end ? each.Key[..end] : each.Key, each => each.Value);
            var isNested = new Lazy<bool>(() => answer.Count > rows.Length ? CountMissing(rows, answer.Read()) == 0 : CountMissing(answer.Read(), rows) == 0);
            for (int i = 0; i < columns.Length; i++)
            {
                long present = columns[i].Present;
                bool IsNear(ColumnFigures left) =>
                    left.Present >= cellMin && Threshold.IsFew(Math.Abs(left.Present - present), rowsMin);
                if (columns[i].Quantiles.Count > 0 && before[columns[i].Name].FirstOrDefault(IsNear) is { } left && isNested.Value)
                {
                    columns[i] = columns[i] with { Present = left.Present, Mean = left.Mean, Squares = left.Squares, Quantiles = left.Quantiles };
                }
            }
        }

        Dictionary<string, ColumnFigures> figures = ReadFigures(digest);
        foreach (ColumnProfile column in columns.Where(column => column.Quantiles.Count > 0))
        {
            // The key includes the count, because different runs can find different numbers of non-missing values in the same
            // rows.
            figures[$"{column.Name}\n{column.Present}"] = new ColumnFigures(column.Present, column.Mean, column.Squares, column.Quantiles);
        }

        _folder.Replace(NameFigures(digest), file =>
            JsonSerializer.Serialize(file, figures, RowHistoryJson.Default.DictionaryStringColumnFigures));
        return profile with { Columns = columns };
    }

    /// <summary>Returns a sorted copy. It is kept for later checks, so neither array may change.</summary>
    public static ulong[] Sorted(ulong[] fingerprints) => SortedCopies.GetValue(fingerprints, rows => [.. rows.Order()]);

    private static string NameFigures(string rows) => $"{rows}.figures.json";

    private Dictionary<string, ColumnFigures> ReadFigures(string rows)
    {
        string path = _folder.Locate(NameFigures(rows));
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), RowHistoryJson.Default.DictionaryStringColumnFigures) ?? [] : [];
        }
        catch (JsonException)
        {
            throw new MalformedInputException(path, "this file, which records a run's column statistics, is damaged. Restore "
                + "it from a backup, or delete it to discard the record.");
        }
    }

    /// <summary>Withholds a few new rows, or further rows if a few were removed, beside the runs with the same filter.</summary>
    private ulong[] HideDrift(ulong[] rows, RowAnswer[] earlier, RowAnswer[] sameFilter)
    {
        while (!IsAmong(rows, earlier) && Near(rows, sameFilter).Select(answer => answer.Read())
                .FirstOrDefault(other => PeopleIn(other) >= cellMin && HasDrifted(rows, other)) is { } before)
        {
            int removed = CountMissing(before, rows);
            rows = removed == 0 ? before : [.. rows.Except(
                Owners.OfMorePeople([.. rows.Intersect(before)], Missing(before, rows), cellMin - removed))];
        }

        return rows;
    }

    private bool HasDrifted(ulong[] rows, ulong[] before) =>
        Threshold.IsFew(Math.Max(CountMissing(before, rows), CountMissing(rows, before)), cellMin);

    private IEnumerable<RowAnswer> Near(ulong[] rows, RowAnswer[] answers) =>
        answers.Where(answer => Math.Abs(answer.Count - rows.Length) < RowsMin);

    /// <summary>
    /// Returns each earlier answer from whose rows these differ by only a few, and each two answers whose sum or difference
    /// does.
    /// </summary>
    private IEnumerable<RowAnswer[]> Isolating(ulong[] rows, RowAnswer[] earlier)
    {
        // Subtracting a row set from itself leaves only the third answer, which has been checked before.
        string own = DigestOf(rows);
        return Combine(rows, [.. earlier.DistinctBy(answer => answer.Rows).Where(answer => answer.Rows != own)])
            .Where(each => Threshold.IsFew(CountLeft(each.Whole, each.Part, each.OtherPart), cellMin))
            .Select(each => each.Answers);
    }

    /// <summary>
    /// Returns the earlier answers whose rows cancel these, although a few values have been corrected since. Where rows are
    /// doubtful, only the number of rows is certain to differ.
    /// </summary>
    private IEnumerable<RowAnswer[]> Revealing(ulong[] rows, RowAnswer[] earlier, RowChanges? changes)
    {
        if (changes is null)
        {
            return [];
        }

        bool IsUnsure(ulong[] one, ulong[] other, HashSet<ulong> doubtful) => doubtful.Count > 0
            && Array.Exists(one, doubtful.Contains)
            && PeopleIn(Missing(one, other).Where(row => !doubtful.Contains(row))) < cellMin;

        // The earlier answer can have had the doubtful rows, which are now back under their former ids.
        bool MayBeClose(ulong[] before, int revision) => IsUnsure(rows, before, changes.ListDoubtful(revision))
            || IsUnsure([.. Missing(before, rows)], rows, changes.ListDoubtful(other: 0));

        bool Reveals(Subtraction sum)
        {
            int[] ListOthers() => [.. sum.Answers.SelectMany(answer => answer.Revisions()).Except([changes.Revision])];
            return (sum.Answers is [_] && ListOthers() is [_, ..] others && MayBeClose(sum.Part, others.Min()))
                || (CountLeft(sum.Whole, sum.Part, sum.OtherPart) == 0 && changes.ListCorrected(sum.Whole, ListOthers())
                    .Any(corrected => Threshold.IsFew(PeopleIn(corrected), cellMin)));
        }

        return Combine(rows, earlier).Where(Reveals).Select(sum => sum.Answers);
    }

    /// <summary>Lists the ways in which the sizes of one or two earlier answers nearly cancel that of these rows.</summary>
    private IEnumerable<Subtraction> Combine(ulong[] rows, RowAnswer[] earlier)
    {
        // Comparing the sizes rules out almost all pairs without reading their files. Each differing row changes the size
        // difference by at most 2.
        long sizeMax = 2L * RowsMin;
        foreach (RowAnswer one in Near(rows, earlier))
        {
            yield return new([one], rows, one.Read(), []);
        }

        var bySize = new SizeIndex<RowAnswer>(earlier, answer => answer.Count);
        foreach (RowAnswer one in earlier)
        {
            long rest = rows.Length - one.Count;
            foreach (RowAnswer other in bySize.FindNear(rest, -rest, sizeMax).Where(other => other.Rows != one.Rows))
            {
                if (Math.Abs(rest - other.Count) < sizeMax)
                {
                    yield return new([one, other], rows, one.Read(), other.Read());
                }

                if (Math.Abs(-rest - other.Count) < sizeMax)
                {
                    yield return new([one, other], one.Read(), rows, other.Read());
                }
            }
        }
    }

    /// <summary>
    /// Counts the people whose rows do not cancel when two parts are subtracted from a whole. All arrays must be sorted.
    /// </summary>
    private int CountLeft(ulong[] whole, ulong[] part, ulong[] otherPart)
    {
        static int Has(ulong[] rows, ulong row) => Array.BinarySearch(rows, row) >= 0 ? 1 : 0;
        return PeopleIn(whole.Where(row => Has(part, row) + Has(otherPart, row) != 1)
            .Concat(Missing(part, whole)).Concat(Missing(otherPart, whole)));
    }

    /// <summary>Counts people up to the threshold, beyond which their number makes no difference.</summary>
    private int PeopleIn(IEnumerable<ulong> rows) => Owners.Count(rows, cellMin);

    private int CountMissing(ulong[] rows, ulong[] sorted) => PeopleIn(Missing(rows, sorted));

    private static IEnumerable<ulong> Missing(ulong[] rows, ulong[] sorted) =>
        rows.Where(row => Array.BinarySearch(sorted, row) < 0);

    private static bool IsAmong(ulong[] rows, RowAnswer[] answers) =>
        DigestOf(rows) is var digest && answers.Any(answer => answer.Rows == digest && !answer.IsPooled);

    private static string DigestOf(ulong[] rows) => Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(rows.AsSpan())), 0, 16);

    private static string DigestOf(string? filter) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(filter ?? "")), 0, 8);

    private RowAnswer[] Answers()
    {
        lock (_gate)
        {
            IEnumerable<RowAnswer> claimed = _claims.Where(claim => PeopleIn(claim.Rows) >= cellMin)
                .Select(claim => new RowAnswer(
                    () => claim.Rows, claim.Rows.Length, DigestOf(claim.Rows), DigestOf(claim.Filter), claim.IsPooled)
                {
                    Revisions = () => [claim.Changes?.Revision ?? 0],
                });
            return [.. _folder.ListAnswers(), .. claimed];
        }
    }

    /// <summary>A whole minus two parts, one of which is the present run's rows. The others are those of the answers.</summary>
    private sealed record Subtraction(RowAnswer[] Answers, ulong[] Whole, ulong[] Part, ulong[] OtherPart);

    /// <summary>The sorted rows that are reserved for an active run.</summary>
    internal sealed class RowClaim(RowHistory history, ulong[] rows, string? filter) : IDisposable
    {
        public ulong[] Rows => rows;

        public string? Filter => filter;

        /// <summary>Whether other runs may not repeat these rows unchecked.</summary>
        public bool IsPooled { get; init; }

        public RowChanges? Changes { get; init; }

        /// <summary>Durably records that the run uses these rows.</summary>
        public void Record() => history.Add(rows, filter, IsPooled, Changes);

        public void Dispose() => history._gate.Read(() => history._claims.Remove(this));
    }
}

/// <summary>The disclosed statistics of a numeric column. See <see cref="ColumnProfile"/>.</summary>
internal sealed record ColumnFigures(long Present, double Mean, double Squares, IReadOnlyList<double> Quantiles);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Dictionary<string, ColumnFigures>))]
[JsonSerializable(typeof(AnsweredStudy))]
[JsonSerializable(typeof(SignedRun))]
[JsonSerializable(typeof(LearntRows))]
[JsonSerializable(typeof(AnsweredCondition))]
internal sealed partial class RowHistoryJson : JsonSerializerContext;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// A data set's record of rows: which row is which from one export to the next, and which rows each run has learnt from. The
/// hold-out, the guard against differencing and the comparisons of models all take their ids from it. Thread-safe.
/// </summary>
/// <param name="isTrial">Whether to store no export, because nothing will be answered.</param>
internal sealed class RowRecord(string state, bool isTrial = false)
{
    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, LearntRows.Folder, "known");

    // A file that the node keeps in memory is recognised once.
    private readonly ConditionalWeakTable<SourceRows, RecognisedRows> _recognised = [];

    private KnownRows _latest = KnownRows.Begin(secret: 0);
    private string? _lost;
    private ulong? _lossSecret;

    public KnownRows Latest => _gate.Read(() => _latest);

    /// <summary>Notes the run that this site answered last, as the seed node remembers it.</summary>
    public void Expect(string run)
    {
        using Lock.Scope turn = _gate.EnterScope();
        bool isKnown = File.Exists(_path) && LearntRows.Exist(state, run);

        // A node of an earlier release has no record, but a list of its runs.
        bool isEarlier = !Directory.Exists(Path.GetDirectoryName(_path)) || Find(run) is { LostRun: null };
        _lost = isKnown || (isEarlier && EarlierRows.ListRuns(DataSetFolder.At(state)).Contains(run)) ? _lost : run;
        _lossSecret ??= _lost is null ? null : DrawSecret();
    }

    /// <summary>Returns null unless the record has ever been found to lack a run.</summary>
    public ForgottenAnswers? FindForgotten(int cellMin)
    {
        using Lock.Scope turn = _gate.EnterScope();
        LearntRows? recorded = _lossSecret is null ? LearntRows.Read(state, LearntRows.UnknownRuns) : null;
        if (cellMin == 1 || (_lossSecret ?? recorded?.Secret) is not { } secret)
        {
            return null;
        }

        int known = recorded?.Known ?? _latest.Ids.Length;
        return new(secret, cellMin, _latest.Ids.Where((_, place) => place >= known && _latest.DoubtedAt[place] == 0).ToHashSet());
    }

    /// <summary>Identifies the present rows of a table, and records them.</summary>
    /// <param name="needsKey">False to match by the other columns if the site's key is faulty.</param>
    /// <exception cref="DataRequestException">The site's key has empty or repeated values.</exception>
    /// <exception cref="MalformedInputException">The record is damaged.</exception>
    public RecognisedRows Recognise(SourceRows source, bool needsKey = true)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (_recognised.TryGetValue(source.Scanned, out RecognisedRows? kept) && kept.Revision == _latest.Revision)
        {
            return kept;
        }

        KnownRows known = KnownRowsFile.Read(_path)
            ?? KnownRows.Begin(DrawSecret(), RowHistory.FindLatestRevision(state));
        (TableExport export, RowPairs pairs, ulong[] fingerprints) = Match(source.Scanned, known);
        if (needsKey && export.KeyProblem is { } problem)
        {
            throw new DataRequestException(
                source.Table.Profile.Source,
                $"{problem} Correct the file, or give the role row-key to columns that identify a row.",
                "its row key is missing, or has empty or repeated values; the site's log names the column and the line.");
        }

        EarlierRows? earlier = known.Ids is [] ? EarlierRows.Find(state, source) : null;
        earlier?.MarkDoubts(pairs.IsDoubtful);
        KnownRows next = known.Add(export, pairs, fingerprints, out int[] places);
        if (!isTrial && !ReferenceEquals(next, known))
        {
            if (known.Ids is [])
            {
                Begin(next, earlier);
            }

            KnownRowsFile.Write(_path, next);
        }

        _latest = next.WithoutCodes();
        var rows = new RecognisedRows(this, _latest, source, places) { IsKeyUnstable = pairs.IsKeyUnstable };
        if (export.KeyProblem is null)
        {
            _recognised.AddOrUpdate(source.Scanned, rows);
        }

        return rows;
    }

    /// <summary>Durably adds to the rows that a run may learn from.</summary>
    /// <returns>The run that the record has been found to lack before this one, or null.</returns>
    public string? Add(string run, LearntRows rows)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (isTrial)
        {
            return null;
        }

        // Runs that the record does not know may have learnt from any row.
        LearntRows? unknown = _lost is null ? null
            : LearntRows.Create(_latest, Enumerable.Range(0, _latest.Ids.Length)) with
            {
                LostRun = _lost, IsForgotten = true, Secret = _lossSecret,
            };
        unknown?.Write(state, LearntRows.UnknownRuns);
        rows = rows with { LostRun = _lost };
        LearntRows? before = LearntRows.Read(state, run);
        LearntRows both = before?.Join(rows) ?? rows;
        if (!ReferenceEquals(both, before))
        {
            both.Write(state, run);
        }

        // This comes last, because it ends the reports of the loss.
        unknown?.Write(state, _lost!);
        (_lost, _lossSecret) = (null, null);
        return both.LostRun;
    }

    /// <summary>Durably removes a run's test rows, if it recorded all its rows because it did not yet know them.</summary>
    public void Remove(string run, int revision, IEnumerable<int> places)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (LearntRows.Read(state, run) is { IncludesTestRows: true } learnt && learnt.Revision == revision)
        {
            learnt.Without(places).Write(state, run);
        }
    }

    /// <summary>Returns null if the site has certainly not taken part in the run.</summary>
    public LearntRows? Find(string run) =>
        _gate.Read(() => LearntRows.Read(state, run) ?? LearntRows.Read(state, LearntRows.UnknownRuns));

    private static ulong DrawSecret() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>The fingerprints need a pass of their own, which runs beside the matching.</summary>
    private static (TableExport Export, RowPairs Pairs, ulong[] Fingerprints) Match(SourceRows source, KnownRows known)
    {
#pragma warning disable RS0030 // The fingerprints depend only on the rows.
        Task<ulong[]> hashing = Task.Factory.StartNew(
            () => source.Fingerprints, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
#pragma warning restore RS0030
        var export = TableExport.Read(source.Table, known.Secret);
        return (export, RowMatcher.Match(known, export), hashing.GetAwaiter().GetResult());
    }

    private void Begin(KnownRows first, EarlierRows? earlier)
    {
        DurableFile.CreateDirectory(Path.GetDirectoryName(_path)!);

        // Any list of a run's rows refers to a record that is gone.
        bool hadRuns = LearntRows.DeleteAll(state);
        earlier?.AdoptSides();
        if (earlier is not null || hadRuns)
        {
            LearntRows all = LearntRows.Create(first, Enumerable.Range(0, first.Ids.Length));
            (earlier?.HaveKeptSides == true ? all with { Revision = 0 } : all).Write(state, LearntRows.UnknownRuns);
        }
    }
}

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Records the studies (runs of analyses) that the site has answered for a data set. A study must not reveal, once
/// earlier results are subtracted, a few rows or the masked contribution of one or two sites. All runs on the data set share one
/// thread-safe instance.
/// </summary>
/// <remarks>
/// Studies with different columns have different sets of complete rows. <see cref="RowHistory"/> would withhold rows whenever
/// those sets differ only slightly at this site. That is unnecessary if the seed node sees only sums over all sites and those
/// sums differ by enough rows, so <see cref="Settle"/> compares such studies once their totals are known. It makes all
/// comparisons for a study that <see cref="AnsweredStudy.CountsOverAllSites"/>, which therefore needs no <see cref="Claim"/>.
/// </remarks>
/// <param name="repeatsMax">
/// The number of runs for which the same record is kept in memory. Two suffice, because each check asks for any match or for the
/// latest one, and skips at most one run. The file keeps every record.
/// </param>
internal sealed class StudyHistory(string state, RowHistory rows, int cellMin, int repeatsMax = 2)
{
    private const string FileName = "answered-studies.jsonl";

    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, FileName);
    private readonly Dictionary<string, AnsweredStudy> _lastByRun = [];

    // The records by the digest of their rows; null after a change.
    private ILookup<string, AnsweredStudy>? _byRows;

    // The studies that have settled their rows but sent no sums yet. Concurrent studies must keep their distance from them.
    private readonly Dictionary<string, AnsweredStudy> _settled = [];

    /// <summary>The number of records that each check reads.</summary>
    public int Count => _gate.Read(() => All.Count);

    // A line truncated by a crash can be skipped, because nothing is disclosed until the line is fully written.
    private List<AnsweredStudy> All =>
        field ??= JsonLines.Read(_path, RowHistoryJson.Default.AnsweredStudy).OfType<AnsweredStudy>()
            .Aggregate(new List<AnsweredStudy>(), Remember);

    private ILookup<string, AnsweredStudy> ByRows => _byRows ??= All.ToLookup(each => each.Rows);

    public static IEnumerable<string> ListRuns(string state) =>
        JsonLines.Read(Path.Combine(state, FileName), RowHistoryJson.Default.AnsweredStudy)
            .Select(each => each?.Run).OfType<string>();

    /// <summary>Returns the masked runs from which the seed node may have derived this site's own sums.</summary>
    public static IEnumerable<string> ListRevealingRuns(string state) =>
        JsonLines.Read(Path.Combine(state, FileName), RowHistoryJson.Default.AnsweredStudy)
            .Where(each => each is { RevealsOwnSums: true, Outside: not null }).Select(each => each!.Run).Distinct();

    /// <summary>Whether totals may decide. They may not if <see cref="TrySum"/> has refused the same study before.</summary>
    public bool TrustsTotals(AnsweredStudy study) => _gate.Read(() => !All.Any(earlier =>
        earlier.WasTooClose && earlier.Selected == study.Selected && earlier.Columns.SequenceEqual(study.Columns)));

    /// <summary>Reserves the complete rows that a study may use, or returns null if its filter must be refused.</summary>
    public RowHistory.RowClaim? Claim(AnsweredStudy study, ulong[] complete, string? filter, RowChanges? changes = null)
    {
        using Lock.Scope turn = _gate.EnterScope();
        AnsweredStudy whole = study with { Rows = RowHistory.Digest(complete) };
        bool trustsTotals = TrustsTotals(study);
        bool Ignores(string answered) => IsIgnored(whole, answered, trustsTotals);

        // If rows are withheld, the remaining rows must still differ enough from the rows of every earlier sum.
        return rows.Usable(complete, filter, Ignores, changes) is not { } usable ? null
            : rows.Claim(usable, filter, usable.Length == complete.Length ? Ignores : WasOnlyCounted, changes);
    }

    /// <summary>
    /// Returns the sites of the latest study with secure aggregation that has the same row selection as the given study and
    /// shares a column with it, or null if there was none.
    /// </summary>
    public IReadOnlyList<string>? EarlierSites(AnsweredStudy study) => _gate.Read(() => All.LastOrDefault(earlier =>
        earlier is { IsMasked: true, Total: not null } && earlier.Run != study.Run && earlier.Selected == study.Selected
        && earlier.SharesColumn(study))?.Sites);

    /// <summary>Returns the records of the studies whose sums may have been disclosed, oldest first.</summary>
    public AnsweredStudy[] ListSummed() =>
        _gate.Read(() => All.Where(each => each is { Total: not null, Core: null } or { Outside: not null }).ToArray());

    /// <summary>Durably records that a run's next sum includes these sites outside its core, whether or not it is completed.</summary>
    public void RecordOutside(AnsweredStudy summed, IReadOnlyList<string> sites)
    {
        using Lock.Scope turn = _gate.EnterScope();
        AnsweredStudy entry = summed with { Outside = sites };
        if (LastOf(summed.Run)?.Repeats(entry) != true)
        {
            Append(entry);
        }
    }

    /// <summary>Keeps concurrent runs from recording anything between a check and its record.</summary>
    public Lock.Scope EnterScope() => _gate.EnterScope();

    /// <summary>Returns a run's latest record, or null if the site has answered no query of that run.</summary>
    public AnsweredStudy? LastOf(string run) => _gate.Read(() => All.Count == 0 ? null : _lastByRun.GetValueOrDefault(run));

    /// <summary>Returns the latest study of the rows with this digest, or null.</summary>
    public AnsweredStudy? LastOn(string digest) => _gate.Read(() => All.FindLast(each => each.Rows == digest));

    /// <summary>Durably records that the study's row counts are about to be disclosed.</summary>
    public void Begin(AnsweredStudy study)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Append(study);
    }

    /// <summary>Whether the site must know the total over all sites to decide if these rows are safe.</summary>
    public bool NeedsTotal(AnsweredStudy study, ulong[] fingerprints) => !study.IsExact && (study.CountsOverAllSites
        || (study.IsMasked && cellMin > 1 && _gate.Read(() =>
            DifferencesOf(study).RevealFew(Summed(study with { Total = null }, RowSet.Of(fingerprints))))));

    /// <summary>
    /// Chooses and durably records the rows that are safe, given the study's provisional <see cref="AnsweredStudy.Total"/>.
    /// </summary>
    /// <returns>False if holding back rows cannot make the study safe.</returns>
    public bool Settle(AnsweredStudy study, ulong[] fingerprints, string? filter, RowChanges? changes = null)
    {
        using Lock.Scope turn = _gate.EnterScope();
        var counted = RowSet.Of(fingerprints);
        _settled.Remove(study.Run);
        if (HoldBack(study, counted, changes) is not { } kept)
        {
            return false;
        }

        _settled[study.Run] = study with { Rows = kept.Digest, Total = study.Total - counted.Count + kept.Count };
        Append(study with { Rows = kept.Digest, Total = null, Counted = study.Total });
        Store(kept.Sorted.Value, filter, changes);
        return true;
    }

    /// <summary>
    /// Durably records that sums over the study's rows are about to be disclosed, unless they would reveal a few rows.
    /// </summary>
    /// <returns>
    /// False if the sums would reveal a few rows, which can happen if the seed node has not let the site <see cref="Settle"/>
    /// them. In that case, some rows are withheld the next time the study reserves rows.
    /// </returns>
    public bool TrySum(AnsweredStudy study, ulong[] fingerprints, string? filter, RowChanges? changes = null)
    {
        using Lock.Scope turn = _gate.EnterScope();
        bool isSettled = _settled.Remove(study.Run, out AnsweredStudy? settled) && settled.Repeats(study);
        bool isSafe = isSettled || HoldBack(study, RowSet.Of(fingerprints), changes)?.Count == fingerprints.Length;
        if (isSafe && !isSettled && study.CountsOverAllSites)
        {
            Store(fingerprints, filter, changes);
        }

        Append(isSafe ? study : study with { Total = null, WasTooClose = true });
        return isSafe;
    }

    /// <summary>Returns the rows that are safe by their totals and by their values, or null if there are none.</summary>
    private RowSet? HoldBack(AnsweredStudy study, RowSet counted, RowChanges? changes)
    {
        RowSet? kept = IsExempt(study) ? counted : DifferencesOf(study).HoldBack(Summed(study, counted));
        while (kept is not null && !study.IsExact && rows.HideChanges(kept.Sorted.Value, changes) is var safe
            && safe.Length < kept.Count)
        {
            kept = DifferencesOf(study).HoldBack(Summed(study, counted) with { Own = RowSet.Of(safe) });
        }

        return kept;
    }

    private void Store(ulong[] fingerprints, string? filter, RowChanges? changes)
    {
        if (cellMin > 1)
        {
            rows.Add(fingerprints, filter, isPooled: !rows.IsSafeAlone(fingerprints, filter, changes), changes);
        }
    }

    /// <summary>Only a project's members have seen an exact answer, so others cannot repeat it unchecked.</summary>
    private bool IsExempt(AnsweredStudy study) => cellMin == 1 || (study.IsExact && study.Total >= cellMin)
        || All.Any(
            earlier => !earlier.IsExact && earlier.Rows == study.Rows && earlier.Total == study.Total && Covers(earlier, study));

    private static SummedRows Summed(AnsweredStudy study, RowSet own) =>
        new(own, study.Total - own.Count, study.IsBySite) { RowsPerPerson = study.RowsPerPerson };

    /// <summary>A site that only one of two studies has hides nothing if its part can be subtracted.</summary>
    private static bool CanCompareTotals(AnsweredStudy one, AnsweredStudy other) =>
        (one.Core ?? other.Core) is null || one.Sites.SequenceEqual(other.Sites);

    /// <summary>Collects the earlier studies and training runs whose sums can be subtracted from this study's.</summary>
    private Differences DifferencesOf(AnsweredStudy study)
    {
        Dictionary<string, RowSet> sets = rows.Sets();
        AnsweredStudy[] summed = [.. All.Concat(_settled.Values.Where(each => each.Run != study.Run))
            .Where(each => each.Total is not null && sets.ContainsKey(each.Rows))];
        IEnumerable<SummedRows> studies = summed.Where(each => each.Selected != study.Selected || each.SharesColumn(study))
            .Select(each => Summed(CanCompareTotals(each, study) ? each : each with { Total = null }, sets[each.Rows]) with
            {
                HasOtherSelection = each.Selected != study.Selected, HasOtherSites = !each.Sites.SequenceEqual(study.Sites),
            });

        // Training reports no total, but it uses the incomplete rows too, which a study of the same selection has counted.
        SummedRows Trained(RowSet set)
        {
            AnsweredStudy? same = summed.Append(study).LastOrDefault(each => each.Selected == set.Digest);
            long? others = same?.Total + same?.Incomplete - set.Count;

            // Rows that this site holds back are in neither count, and must not pass for a difference at other sites.
            long? complete = same?.Total - sets.GetValueOrDefault(same?.Rows ?? "")?.Count;
            return new(set, complete > others ? complete : others, IsBySite: true)
            {
                HasOtherSelection = set.Digest != study.Selected, RowsPerPerson = same?.RowsPerPerson ?? 0,
            };
        }

        return new([.. studies.Concat(sets.Values.Where(set => WasTrainedOn(set.Digest)).Select(Trained)).Distinct()], cellMin,
            study.CountsOverAllSites) { Owners = rows.Owners };
    }

    /// <summary>
    /// Whether the earlier study has already disclosed everything that this study could disclose with its rows and sites.
    /// </summary>
    private static bool Covers(AnsweredStudy earlier, AnsweredStudy study) => earlier.Sites.SequenceEqual(study.Sites)
        && !study.Columns.Except(earlier.Columns).Any() && (earlier.IsBySite || !study.IsBySite);

    /// <summary>
    /// Whether <see cref="RowHistory"/> should skip the earlier answer with the given digest when it checks the study.
    /// </summary>
    private bool IsIgnored(AnsweredStudy study, string answered, bool trustsTotals)
    {
        AnsweredStudy[] earlier = [.. ByRows[answered]];
        if (answered == study.Rows)
        {
            // RowHistory always allows a previously answered row set to be reused, so include the earlier answer only if it
            // disclosed at least as much as this study would.
            bool wasDisclosed = earlier.Any(each => each.Total is not null && (each.IsBySite || !study.IsBySite));
            return !trustsTotals || !(wasDisclosed || WasTrainedOn(answered));
        }

        return (!WasTrainedOn(answered) || (trustsTotals && !study.IsBySite && answered == study.Selected))
            && earlier.All(each => each.Selected == study.Selected
                && (each.Total is null || !each.SharesColumn(study) || (trustsTotals && !(each.IsBySite && study.IsBySite))));
    }

    private bool WasOnlyCounted(string digest) =>
        !WasTrainedOn(digest) && !ByRows[digest].Any(earlier => earlier.Total is not null);

    private bool WasTrainedOn(string digest) => !ByRows.Contains(digest) || rows.HasFigures(digest);

    private void Append(AnsweredStudy study)
    {
        List<AnsweredStudy> all = All;
        JsonLines.Append(_path, RowHistoryJson.Default.AnsweredStudy, study);
        Remember(all, study);
    }

    private List<AnsweredStudy> Remember(List<AnsweredStudy> all, AnsweredStudy study)
    {
        List<AnsweredStudy> repeats = all.FindAll(study.Repeats);
        if (repeats.Count >= repeatsMax)
        {
            all.Remove(repeats.Find(repeat => repeat.Run == study.Run) ?? repeats[0]);
        }

        all.Add(study);
        (_lastByRun[study.Run], _byRows) = (study, null);
        return all;
    }
}

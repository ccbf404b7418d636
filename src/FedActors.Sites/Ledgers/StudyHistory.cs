namespace FedActors.Sites.Ledgers;

/// <summary>
/// Remembers the studies that a data set has answered, and refuses one whose difference to an earlier one would reveal a few
/// rows, or the masked part of one or two sites. All runs on the data set share one instance, which is safe for many threads.
/// </summary>
/// <remarks>
/// Studies with other columns have other complete rows. <see cref="RowHistory"/> would hold back rows whenever those differ by
/// few at this site. That is needless if the seed sees only sums over all sites and these differ by enough rows, so such
/// earlier answers are compared by their totals instead.
/// </remarks>
internal sealed class StudyHistory(string state, RowHistory rows, int cellMin)
{
    // Masks promise a sum over three sites.
    private const int HiddenSitesMin = 3;

    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, "answered-studies.jsonl");

    // A line that a crash has cut off was written before anything left.
    private List<AnsweredStudy> All =>
        field ??= [.. JsonLines.Read(_path, RowHistoryJson.Default.AnsweredStudy).OfType<AnsweredStudy>()];

    /// <summary>Reserves those of a study's complete rows that it may use; null if its filter must be refused.</summary>
    public RowHistory.RowClaim? Claim(AnsweredStudy study, ulong[] complete, string? filter)
    {
        using Lock.Scope turn = _gate.EnterScope();
        AnsweredStudy whole = study with { Rows = RowHistory.Digest(complete) };
        bool trustsTotals = !All.Any(earlier =>
            earlier.WasTooClose && earlier.Selected == study.Selected && earlier.Columns.SequenceEqual(study.Columns));
        bool Ignores(string answered) => IsIgnored(whole, answered, trustsTotals);

        // The rows that remain after some are held back must keep their distance from every earlier sum.
        return rows.Usable(complete, filter, Ignores) is not { } usable ? null
            : rows.Claim(usable, filter, usable.Length == complete.Length ? Ignores : WasOnlyCounted);
    }

    /// <summary>The sites of the latest masked study of the same selection and a common column; null if there was none.</summary>
    public IReadOnlyList<string>? EarlierSites(AnsweredStudy study) => _gate.Read(() => All.LastOrDefault(earlier =>
        earlier is { IsMasked: true, Total: not null } && earlier.Run != study.Run && earlier.Selected == study.Selected
        && earlier.SharesColumn(study))?.Sites);

    /// <summary>An earlier study of the same rows whose sites differ by one or two; null if there is none.</summary>
    public AnsweredStudy? WithOtherSites(AnsweredStudy study)
    {
        using Lock.Scope turn = _gate.EnterScope();
        AnsweredStudy[] comparable =
            [.. All.Where(earlier => earlier.Total is not null && earlier.Rows == study.Rows && earlier.SharesColumn(study))];
        return comparable.Any(earlier => Covers(earlier, study)) ? null
            : comparable.LastOrDefault(earlier => study.ExposedBeside(earlier).Count is > 0 and < HiddenSitesMin);
    }

    /// <summary>The digest of the rows with which a run last answered; null if it has not.</summary>
    public string? RowsOf(string run) => _gate.Read(() => All.LastOrDefault(earlier => earlier.Run == run)?.Rows);

    /// <summary>Notes durably that the study's rows are about to be counted.</summary>
    public void Begin(AnsweredStudy study)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Append(study);
    }

    /// <summary>Notes durably that sums over the study's rows are about to leave, unless they would reveal a few rows.</summary>
    /// <param name="fingerprints">Those rows.</param>
    /// <param name="incomplete">The incomplete rows of all sites; null if they are too few to be stated.</param>
    /// <returns>False if they would. The next claim of the study then holds back rows.</returns>
    public bool TrySum(AnsweredStudy study, ulong[] fingerprints, long? incomplete)
    {
        using Lock.Scope turn = _gate.EnterScope();
        bool isRepeat = All.Any(earlier => earlier.Rows == study.Rows && earlier.Total == study.Total && Covers(earlier, study));
        bool isNearStudy = All.Any(earlier => IsTooClose(study, earlier) && rows.DiffersByFew(fingerprints, earlier.Rows));
        bool isNearTraining =
            !(incomplete >= cellMin) && WasTrainedOn(study.Selected) && rows.DiffersByFew(fingerprints, study.Selected);
        bool isTooClose = !isRepeat && (isNearStudy || isNearTraining);
        Append(isTooClose ? study with { Total = null, WasTooClose = true } : study);
        return !isTooClose;
    }

    /// <summary>Whether an earlier study has disclosed all that this one could by its rows and sites.</summary>
    private static bool Covers(AnsweredStudy earlier, AnsweredStudy study) => earlier.Sites.SequenceEqual(study.Sites)
        && !study.Columns.Except(earlier.Columns).Any() && (earlier.IsBySite || !study.IsBySite);

    private bool IsTooClose(AnsweredStudy study, AnsweredStudy earlier) =>
        earlier.Total is { } total && earlier.Selected == study.Selected && earlier.SharesColumn(study)
        && ((earlier.IsBySite && study.IsBySite) || Math.Abs(total - study.Total!.Value) < cellMin);

    /// <summary>Whether <see cref="RowHistory"/> leaves out the rows with that digest when it examines the study.</summary>
    private bool IsIgnored(AnsweredStudy study, string answered, bool trustsTotals)
    {
        AnsweredStudy[] earlier = [.. All.Where(each => each.Rows == answered)];
        if (answered == study.Rows)
        {
            // Rows that were answered before are always allowed again, so they count only if as much was disclosed then.
            bool wasDisclosed = earlier.Any(each => each.Total is not null && (each.IsBySite || !study.IsBySite));
            return !trustsTotals || !(wasDisclosed || WasTrainedOn(answered));
        }

        return (!WasTrainedOn(answered) || (trustsTotals && !study.IsBySite && answered == study.Selected))
            && earlier.All(each => each.Selected == study.Selected
                && (each.Total is null || !each.SharesColumn(study) || (trustsTotals && !(each.IsBySite && study.IsBySite))));
    }

    private bool WasOnlyCounted(string digest) =>
        !WasTrainedOn(digest) && !All.Any(earlier => earlier.Rows == digest && earlier.Total is not null);

    private bool WasTrainedOn(string digest) => rows.HasFigures(digest) || !All.Any(earlier => earlier.Rows == digest);

    private void Append(AnsweredStudy study)
    {
        List<AnsweredStudy> all = All;
        Directory.CreateDirectory(state);
        using FileStream file = JsonLines.OpenForAppend(_path);
        file.Write([.. JsonSerializer.SerializeToUtf8Bytes(study, RowHistoryJson.Default.AnsweredStudy), (byte)'\n']);
        file.Flush(flushToDisk: true);
        all.Add(study);
    }
}

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Recalls the sites with which a study's rows have been summed. Two studies are compared if they share a column and a row, so
/// the answer does not depend on how much a table has grown. Thread-safe.
/// </summary>
internal sealed class CohortLedger(string state, StudyHistory studies, RowHistory rows)
{
    private readonly string _path = Path.Combine(state, "accepted-sites.jsonl");

    // For each earlier row set, a row that it shares with the last study, or the digest of a study with which it shares none.
    private readonly Dictionary<string, (ulong? Shared, string Rows)> _compared = [];

    /// <summary>The number of row sets that have been read, which is what a check costs.</summary>
    public int SetsRead { get; private set; }

    // A run that is missing here was answered by an earlier release.
    private Dictionary<string, IReadOnlyList<string>> Accepted => field ??= JsonLines
        .Read(_path, CohortLedgerJson.Default.AcceptedSites).OfType<AcceptedSites>()
        .GroupBy(each => each.Run).ToDictionary(run => run.Key, run => run.Last().Separated);

    /// <summary>Returns the history of a study's rows, or null if they have not been summed.</summary>
    /// <param name="changes">With them, a doubtful row counts as shared.</param>
    public RecalledCohorts? Recall(AnsweredStudy study, ulong[] fingerprints, RowChanges? changes = null)
    {
        using Lock.Scope turn = studies.EnterScope();
        AnsweredStudy[] earlier = ListComparable(study, fingerprints, changes);
        if (earlier is [.., var latest])
        {
            // A change that an earlier release has let through cannot be undone, and must not stop every later run.
            string[] inherited = Combine([.. earlier.Where(each => !Accepted.ContainsKey(each.Run))]).ListSeparated([], []);
            CohortHistory history = Combine(earlier) with
            {
                Latest = [.. latest.Sites.Union(latest.Core ?? []).Union(latest.Outside ?? [])],
                Settled = [.. inherited.Union(earlier.SelectMany(each => Accepted.GetValueOrDefault(each.Run, [])))],
            };
            return new(history, earlier.LastOrDefault(each => each.Run != study.Run, latest).Run);
        }

        return null;
    }

    /// <summary>Durably records that the site has accepted a run's sites, before it answers among them.</summary>
    /// <param name="separated">See <see cref="CohortHistory.ListSeparated"/>.</param>
    public void Accept(string run, IReadOnlyList<string> separated)
    {
        using Lock.Scope turn = studies.EnterScope();
        IReadOnlyList<string>? known = Accepted.GetValueOrDefault(run);
        if (known is null || separated.Except(known).Any())
        {
            var entry = new AcceptedSites(run, [.. (known ?? []).Union(separated)]);
            JsonLines.Append(_path, CohortLedgerJson.Default.AcceptedSites, entry);
            Accepted[run] = entry.Separated;
        }
    }

    private static CohortHistory Combine(AnsweredStudy[] earlier)
    {
        AnsweredStudy[] masked = Array.FindAll(earlier, each => each.IsMasked);
        IEnumerable<string> revealed = earlier.Where(each => !each.IsMasked).SelectMany(each => each.Sites)
            .Union(earlier.SelectMany(each => each.Outside ?? []));
        return new(
            [.. masked.Select(each => each.Core ?? each.Sites).DistinctBy(group => string.Join(' ', group))],
            [.. revealed], masked.LastOrDefault(each => each.Core is not null)?.Core ?? []);
    }

    /// <summary>Returns the latest comparable record of each set of sites. Older ones are not read.</summary>
    private AnsweredStudy[] ListComparable(AnsweredStudy study, ulong[] fingerprints, RowChanges? changes)
    {
        var sets = new Lazy<Dictionary<string, RowSet>>(rows.Sets);
        HashSet<string> found = [];
        Stack<AnsweredStudy> comparable = [];
        foreach (AnsweredStudy each in Enumerable.Reverse(studies.ListSummed()).Where(study.SharesColumn))
        {
            string sites = NameSites(each);
            bool MayShareRow() => changes?.ListDoubtful(each.Revision).Overlaps(fingerprints) == true;
            if (!found.Contains(sites) && (SharesRow(each, study, fingerprints, sets) || MayShareRow()))
            {
                found.Add(sites);
                comparable.Push(each);
            }
        }

        return [.. comparable];
    }

    private string NameSites(AnsweredStudy study)
    {
        IReadOnlyList<string>?[] lists = [study.Sites, study.Core, study.Outside, Accepted.GetValueOrDefault(study.Run)];
        return $"{study.IsMasked} {string.Join('|', lists.Select(list => list is null ? "*" : string.Join(' ', list)))}";
    }

    /// <summary>Rows that were not recorded, as with <c>cell-min = 1</c>, count as shared.</summary>
    private bool SharesRow(
        AnsweredStudy earlier, AnsweredStudy study, ulong[] fingerprints, Lazy<Dictionary<string, RowSet>> sets)
    {
        if (earlier.Rows == study.Rows || earlier.Selected == study.Selected)
        {
            return true;
        }

        ulong[] present = RowHistory.Sorted(fingerprints);
        bool IsPresent(ulong row) => Array.BinarySearch(present, row) >= 0;
        (ulong? shared, string? comparedWith) = _compared.GetValueOrDefault(earlier.Rows);
        if (comparedWith == study.Rows || (shared is { } known && IsPresent(known)))
        {
            return shared is not null;
        }

        if (!sets.Value.TryGetValue(earlier.Rows, out RowSet? set))
        {
            return true;
        }

        SetsRead++;
        int index = Array.FindIndex(set.Sorted.Value, IsPresent);
        _compared[earlier.Rows] = (index < 0 ? null : set.Sorted.Value[index], study.Rows);
        return index >= 0;
    }
}

/// <param name="Run">The latest other run in the history.</param>
internal sealed record RecalledCohorts(CohortHistory History, string Run);

/// <summary>A run whose sites the site has accepted.</summary>
/// <param name="Separated">The sites that it leaves in a batch of one or two.</param>
internal sealed record AcceptedSites(string Run, IReadOnlyList<string> Separated);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(AcceptedSites))]
internal sealed partial class CohortLedgerJson : JsonSerializerContext;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Finds the differences between a study and up to two earlier runs that would reveal a few of this site's rows. The site knows
/// which of its own rows do not cancel. For the other sites, the difference between the runs' row counts is a lower bound.
/// </summary>
/// <param name="countsOverAllSites">If false, other sites' rows count only between runs that select the same rows here.</param>
internal sealed class Differences(IReadOnlyList<SummedRows> earlier, int cellMin, bool countsOverAllSites)
{
    private readonly SizeIndex<SummedRows> _bySize = new(earlier, run => run.Own.Count);
    private readonly IReadOnlyList<SummedRows> _earlier = earlier;

    public RowOwners Owners { get; init; } = RowOwners.None;

    public bool RevealFew(SummedRows study) => RowsToDrop(study) is not null;

    /// <summary>Returns the rows that remain once no difference reveals a few, or null if there is no such subset.</summary>
    public RowSet? HoldBack(SummedRows study)
    {
        while (RowsToDrop(study) is { } dropped)
        {
            if (dropped is [])
            {
                return null;
            }

            study = study with { Own = RowSet.Of(study.Own.Sorted.Value.Except(dropped)) };
        }

        return study.Own;
    }

    private ulong[]? RowsToDrop(SummedRows study) =>
        Combinations(study).Select(each => RowsToDrop(each.Added, each.Subtracted)).FirstOrDefault(rows => rows is not null);

    /// <summary>Lists the combinations whose sizes at this site nearly cancel. The study is the first added run.</summary>
    private IEnumerable<(SummedRows[] Added, SummedRows[] Subtracted)> Combinations(SummedRows study)
    {
        int rowsMin = Owners.Known.RowsMin(cellMin);

        // Each row that does not cancel changes the size by at most 2.
        bool IsClose(SummedRows whole, SummedRows part, SummedRows rest) =>
            Math.Abs((long)whole.Own.Count - part.Own.Count - rest.Own.Count) < 2L * rowsMin
            && !Cancel(whole, part) && !Cancel(whole, rest);
        if (study.Own.Count < rowsMin)
        {
            yield return ([study], []);
        }

        foreach (SummedRows one in _earlier.Where(one =>
            Math.Abs(one.Own.Count - study.Own.Count) < rowsMin && one.Own.Digest != study.Own.Digest))
        {
            yield return ([study], [one]);
        }

        IEnumerable<SummedRows> ListPartners(SummedRows one) => _bySize
            .FindNear(study.Own.Count - one.Own.Count, one.Own.Count - study.Own.Count, 2L * rowsMin)
            .Where(other => !ReferenceEquals(one, other));
        foreach ((SummedRows one, SummedRows other) in _earlier.SelectMany(ListPartners, (one, other) => (one, other)))
        {
            if (IsClose(study, one, other))
            {
                yield return ([study], [one, other]);
            }

            if (IsClose(one, study, other))
            {
                yield return ([study, other], [one]);
            }
        }
    }

    /// <summary>If two of three runs cancel, the third remains, and it is checked on its own.</summary>
    private static bool Cancel(SummedRows one, SummedRows other) =>
        one.Own.Digest == other.Own.Digest && one.Others - other.Others is null or 0;

    /// <returns>Null if the difference is safe; otherwise the study's rows whose removal would empty or enlarge it.</returns>
    private ulong[]? RowsToDrop(SummedRows[] added, SummedRows[] subtracted)
    {
        long elsewhere = PeopleElsewhereMin(added, subtracted);
        if (elsewhere + 1 >= cellMin)
        {
            return null;
        }

        RowSet own = added[0].Own;
        int Weight(ulong row) => CountWith(added, row) - CountWith(subtracted, row);
        ulong[] left = [.. added.Concat(subtracted).SelectMany(run => run.Own.Sorted.Value)
            .Where(row => Weight(row) != 0).Distinct().Take(2 * Owners.Known.RowsMin(cellMin))];
        ulong[] extra = Array.FindAll(left, row => Weight(row) == 1 && own.Contains(row));

        // A row that was edited unrecognised has two ids. Under the local rule, RowHistory has already accounted for that.
        int here = countsOverAllSites && (added, subtracted) is ([_], [{ HasOtherSelection: true }])
            ? Math.Max(Owners.Count(extra, cellMin), Owners.Count(left.Except(extra), cellMin)) : Owners.Count(left, cellMin);
        if (here == 0 || !Threshold.IsFew(here + elsewhere, cellMin))
        {
            return null;
        }

        ulong[] cancelling =
            Owners.OfMorePeople(Array.FindAll(own.Sorted.Value, row => Weight(row) == 0), left, cellMin - here - (int)elsewhere);
        return extra.Length == left.Length || cancelling is [] ? [.. left.Where(own.Contains)] : cancelling;
    }

    private static int CountWith(SummedRows[] runs, ulong row)
    {
        int count = 0;
        foreach (SummedRows run in runs)
        {
            count += run.Own.Contains(row) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Returns how many of the other sites' people are certain to remain in the difference.</summary>
    private long PeopleElsewhereMin(SummedRows[] added, SummedRows[] subtracted)
    {
        SummedRows[] runs = [.. added, .. subtracted];
        bool isLocal = runs.All(run => run.IsBySite) || runs.Any(run => run.Others is null)
            || (!countsOverAllSites && (subtracted is [] || runs.Any(run => run.HasOtherSelection)));

        // A filter can remove whole sites. If their sums are known separately, their rows hide nothing.
        bool maySeparateSites = runs is [{ Own.Count: > 0 } study, { Own.Count: > 0, HasOtherSelection: true } other]
            && (study.IsBySite || other.IsBySite || other.HasOtherSites);
        long net = isLocal || maySeparateSites ? 0
            : added.Sum(run => run.Others!.Value) - subtracted.Sum(run => run.Others!.Value);

        // A row that is in both runs of one side counts twice.
        long each = ((net > 0 ? added : subtracted).Length == 2 ? 2L : 1) * Math.Max(1, runs.Max(run => run.RowsPerPerson));
        return (Math.Abs(net) + each - 1) / each;
    }
}

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Records the conditions and filters for which the site has disclosed sums. Moving a limit between runs, as from
/// <c>age > 80</c> to <c>age > 81</c>, would otherwise reveal the rows in between. Thread-safe.
/// </summary>
internal sealed class ConditionHistory(string state, int cellMin)
{
    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, "answered-conditions.jsonl");

    private List<AnsweredCondition> All =>
        field ??= [.. JsonLines.Read(_path, RowHistoryJson.Default.AnsweredCondition).OfType<AnsweredCondition>()];

    /// <summary>Returns a condition that is too close to an earlier one, with that one, or null.</summary>
    /// <param name="differInFew">Evaluates both for the present rows. It is called only if their counts are close.</param>
    /// <param name="records">Whether to record the conditions durably if none is too close.</param>
    public (AnsweredCondition Asked, AnsweredCondition Earlier)? Check(
        IReadOnlyList<AnsweredCondition> conditions, Func<AnsweredCondition, AnsweredCondition, bool> differInFew, bool records)
    {
        using Lock.Scope turn = _gate.EnterScope();
        AnsweredCondition[] fresh = [.. conditions.Where(asked => !All.Exists(asked.Repeats))];
        foreach (AnsweredCondition asked in fresh)
        {
            if (All.Find(earlier => HaveCloseCounts(asked, earlier) && differInFew(asked, earlier)) is { } close)
            {
                return (asked, close);
            }
        }

        if (records && fresh.Length > 0)
        {
            JsonLines.Append(_path, RowHistoryJson.Default.AnsweredCondition, fresh);
            All.AddRange(fresh);
        }

        return null;
    }

    /// <summary>
    /// Returns every earlier condition that is close, and records these at once, so that concurrent runs see them.
    /// </summary>
    public AnsweredCondition[] Flag(
        IReadOnlyList<AnsweredCondition> conditions, Func<AnsweredCondition, AnsweredCondition, bool> differInFew)
    {
        using Lock.Scope turn = _gate.EnterScope();
        AnsweredCondition[] close = [.. All.Where(earlier =>
            conditions.Any(asked => asked.Run != earlier.Run && HaveCloseCounts(asked, earlier) && differInFew(asked, earlier)))];
        Check(conditions, (_, _) => false, records: true);
        return close;
    }

    /// <summary>
    /// Two filters are left to <see cref="RowHistory"/> and <see cref="StudyHistory"/>, which can hold rows back.
    /// </summary>
    private bool HaveCloseCounts(AnsweredCondition one, AnsweredCondition other) =>
        !(one.IsFilter && other.IsFilter) && !one.IsSameAs(other)
        && (one.CountsPeople != other.CountsPeople || one.Sides.Any(side => other.Sides.Any(earlier =>
            Math.Abs(side.Own - earlier.Own) < cellMin && Math.Abs((side.Total - earlier.Total) ?? 0) < cellMin)));
}

/// <param name="Sides">The rows in which the condition holds and, unless it is a filter, the others.</param>
/// <param name="Derived">The run's <c>data.derive</c>, which the text may use.</param>
internal sealed record AnsweredCondition(
    string Run, string Text, IReadOnlyList<ConditionSide> Sides, IReadOnlyDictionary<string, string>? Derived = null)
{
    [JsonIgnore]
    public bool IsFilter => Sides.Count == 1;

    /// <inheritdoc cref="AnsweredStudy.IsExact"/>
    public bool IsExact { get; init; }

    /// <summary>Whether the sides count people, so that they cannot be compared with counts of rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CountsPeople { get; init; }

    public bool IsSameAs(AnsweredCondition other) =>
        Text == other.Text && new DataRequest { Derive = Derived } == new DataRequest { Derive = other.Derived };

    public bool Repeats(AnsweredCondition other) =>
        IsExact == other.IsExact && IsSameAs(other) && Sides.SequenceEqual(other.Sides);
}

/// <param name="Own">The number of rows at this site.</param>
/// <param name="Total">The number over all sites; null if the site does not rely on totals.</param>
internal sealed record ConditionSide(long Own, long? Total = null);

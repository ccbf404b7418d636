namespace FedActors.Analyses.Studies;

/// <summary>
/// The first round of a study, which counts the analysed and the excluded rows. With secure aggregation, the totals are exact
/// and the seed node applies the disclosure threshold. Each site checks its own per-site counts.
/// </summary>
/// <remarks>
/// If a site needs the total to choose its rows, the round is repeated with that total until no site holds back more rows.
/// </remarks>
internal static class ParticipantCount
{
    // The value that a site sends in place of a withheld count. Its magnitude is large enough that the sum stays negative after
    // the other sites in the same region have added their counts.
    private const long Withheld = -(1L << 40);

    // Under masks no site withholds its incomplete rows, so this field is free to carry the request for the total, as -1.
    private const string NeedsTotalField = "incomplete withheld";

    // The field "holds back" has the bound on a site's rows plus this value. Stored counts can have this value alone.
    private const long HoldsUnknown = 1;

    // The fields that have a count of people, in the order of those counts.
    private static readonly string[] OfPeople = ["analysed", "incomplete", "missing", "analysed by site", "incomplete by site"];

    private static readonly string[] Tallied = [.. OfPeople, "incomplete withheld", "missing withheld", "unlisted", "holds back"];

    public static SumLayout Layout(Study study) => new SumLayout()
        .Fixed(SumTopic.Presence, StudyComputations.SitesField)
        .Count(SumTopic.Rows, "analysed")
        .Fixed(SumTopic.Rows, "incomplete").Fixed(SumTopic.Rows, "incomplete withheld")
        .Fixed(SumTopic.Rows, "missing", study.Columns.Count).Fixed(SumTopic.Rows, "missing withheld", study.Columns.Count)
        .Fixed(SumTopic.Rows, "unlisted", study.Columns.Count)
        .Fixed(SumTopic.OwnRows, "analysed by site", study.Sites.Count)
        .Fixed(SumTopic.OwnRows, "incomplete by site", study.Sites.Count)
        .Fixed(SumTopic.OwnRows, "holds back", study.Sites.Count)
        .WithPeople(SumTopic.OwnRows, study, 2 + study.Columns.Count + (2 * study.Sites.Count));

    public static void Answer(Study study, CodedRows rows, bool needsTotal, SumWriter sum, bool isPooledOnly = false)
    {
        SiteData data = rows.Data;
        bool isShown = !isPooledOnly && data.Permits(SitePermissions.FiguresBySite);
        sum.Integers("analysed")[0] = data.Rows;
        sum.Integers("analysed by site")[data.Site] = isShown ? data.Rows : Withheld;
        sum.Integers("incomplete by site")[data.Site] = isShown && !Threshold.IsFew(rows.IncompletePeople, data.CellMin)
            ? rows.Incomplete : Withheld;
        sum.Integers("holds back")[data.Site] =
            rows.HeldBack == 0 ? 0 : HoldsUnknown + HeldBackRows.Bound(rows.HeldBack, Math.Max(study.CellMin, data.CellMin));

        int cellMin = data.IsMasked ? 1 : data.CellMin;
        long? incomplete = Shown(rows.Incomplete, rows.IncompletePeople, cellMin);
        long?[] shown = ShownBeside(
            rows.Missing.Select(count => (long?)count), incomplete, cellMin, [.. rows.MissingPeople, rows.IncompletePeople]);
        (sum.Integers("incomplete")[0], sum.Integers("incomplete withheld")[0]) = (incomplete ?? 0, incomplete is null ? 1 : 0);
        foreach ((int i, long? missing) in shown.Index())
        {
            (sum.Integers("missing")[i], sum.Integers("missing withheld")[i]) = (missing ?? 0, missing is null ? 1 : 0);
            sum.Integers("unlisted")[i] = rows.IsUnlisted[i] ? 1 : 0;
        }

        sum.Integers(NeedsTotalField)[0] -= needsTotal && data.IsMasked ? 1 : 0;
        IEnumerable<long> BySite(string name, long people) =>
            sum.Integers($"{name} by site").ToArray().Select(count => count > 0 ? people : 0);
        sum.WritePeople(study, () =>
        [
            data.People.All, incomplete is null ? 0 : rows.IncompletePeople,
            .. shown.Zip(rows.MissingPeople, (missing, people) => missing is null ? 0 : people),
            .. BySite("analysed", data.People.All), .. BySite("incomplete", rows.IncompletePeople),
        ]);
    }

    /// <summary>Returns the state after a count: either another count, or the start of the analyses.</summary>
    /// <exception cref="MalformedInputException">Too few rows are complete, or a site has an unlisted value.</exception>
    public static StudyState Advance(Study study, StudyState state, SumReader total, Func<JsonElement[]> start)
    {
        IReadOnlyList<RowTally> earlier = state.Tallies ?? [];
        IEnumerable<string> present = state.Attendance?.Cohort.Select(each => each.Site) ?? study.Sites;
        RowTally[] tallies = [.. earlier, Tally(study, total, [.. present.Except(ListCounted(state) ?? [])])];

        // Sites only ever remove rows, so an unchanged total means that every site has accepted it.
        Participants counts = Read(study, tallies);
        if (total.Integers(NeedsTotalField)[0] < 0 && counts.Analysed < (state.Counted?.Analysed ?? long.MaxValue))
        {
            return state with { Counted = counts };
        }

        return state with
        {
            Rounds = Math.Max(1, state.Rounds), Participants = state.Counted is null && earlier is [] ? counts : Hide(counts),
            Analyses = start(), Counted = null, Tallies = state.Attendance is null ? null : tallies,
        };
    }

    /// <summary>Returns the state that counts the newcomers next, and no longer counts sites that left before they trained.</summary>
    public static StudyState Regroup(StudyState state)
    {
        StudyAttendance attendance = state.Attendance!;
        string[] trained = [.. attendance.Sites.Where(each => each.Sums > 0).Select(each => each.Site)];
        RowTally[] kept = [.. (state.Tallies ?? []).Where(tally => tally.Sites.Any(trained.Contains))];
        bool isComplete = attendance.Cohort.Select(each => each.Site).Concat(ListCounted(state) ?? []).All(trained.Contains);
        return state with { Tallies = kept, Counted = null, Participants = isComplete ? state.Participants : null };
    }

    /// <summary>Returns the sites whose counts are final, or null if there are none.</summary>
    public static string[]? ListCounted(StudyState state) =>
        state.Tallies is [_, ..] tallies ? [.. tallies.SelectMany(tally => tally.Sites)] : null;

    /// <summary>Returns the counts of the sites that have trained, also while newcomers are counted; null if none has.</summary>
    public static Participants? Recall(Study study, StudyState state) =>
        state is { Participants: null, Tallies: [_, ..] tallies } ? Hide(Read(study, tallies)) : state.Participants;

    /// <summary>Whether the total is below the threshold or zero.</summary>
    public static bool IsTooSmall(Study study, SumReader total) =>
        (total.ReadPeople(study) ?? total.Integers("analysed"))[0] < study.CellMin;

    /// <summary>A site may withhold its count because it is close to an earlier one. The others' counts would restore it.</summary>
    private static Participants Hide(Participants counts)
    {
        static SiteParticipants Withhold(SiteParticipants site) =>
            site with { Analysed = site.Analysed == 0 ? 0 : null, Incomplete = null };
        return counts.Sites.Any(site => site.Analysed is null) ? counts with { Sites = [.. counts.Sites.Select(Withhold)] } : counts;
    }

    private static RowTally Tally(Study study, SumReader total, string[] sites)
    {
        Dictionary<string, long[]> fields = Tallied.ToDictionary(name => name, total.Integers);

        // A newcomer may be the first site whose people have several rows.
        long[] people = total.ReadPeople(study) ?? [.. OfPeople.SelectMany(total.Integers).Select(rows => Math.Max(0, rows))];
        foreach (string name in OfPeople)
        {
            (fields[$"people {name}"], people) = (people[..fields[name].Length], people[fields[name].Length..]);
        }

        return new RowTally(sites, fields);
    }

    private static Participants Read(Study study, IReadOnlyList<RowTally> tallies)
    {
        (int columns, int sites) = (study.Columns.Count, study.Sites.Count);
        long[] Add(string name, int length = 1) => RowTally.Add(tallies, name, length);
        long analysed = Add("analysed")[0];
        ILookup<bool, StudyColumn> unlisted = study.Columns.Zip(Add("unlisted", columns)).Where(each => each.Second > 0)
            .ToLookup(each => CodedRows.ToleratesUnlisted(study, each.First), each => each.First);
        long?[] Totals(string name, int length = 1) =>
            [.. Add(name, length).Zip(Add($"{name} withheld", length), (count, held) => held > 0 ? (long?)null : count)];
        long?[] BySite(string name) => [.. Add($"{name} by site", sites).Select(count => count < 0 ? (long?)null : count)];

        long[]? people = !study.CountsPeople ? null
            : [.. OfPeople.Zip([1, 1, columns, sites, sites]).SelectMany(each => Add($"people {each.First}", each.Second))];
        long?[] Beside(long?[] counts, long? all, int start, int ofAll) => ShownBeside(
            counts, all, study.CellMin, people is null ? null : [.. people.AsSpan(start, counts.Length), people[ofAll]]);
        long? incomplete = Shown(Totals("incomplete")[0], people?[1], study.CellMin);
        long?[] missing = Beside(Totals("missing", columns), incomplete, start: 2, ofAll: 1);
        long?[] analysedBySite = Beside(BySite("analysed"), analysed, start: 2 + columns, ofAll: 0);
        long?[] incompleteBySite = Beside(BySite("incomplete"), incomplete, start: 2 + columns + sites, ofAll: 1);
        long[] holdsBack = Add("holds back", sites);
        var participants = new Participants(analysed, incomplete)
        {
            Sites = [.. study.Sites.Select((site, i) => new SiteParticipants(site, analysedBySite[i], incompleteBySite[i])
            {
                HoldsBack = holdsBack[i] > 0, HeldBackMax = holdsBack[i] > HoldsUnknown ? holdsBack[i] - HoldsUnknown : null,
            }).IntersectBy(tallies.SelectMany(tally => tally.Sites), each => each.Site)],
            Missing = study.Columns.Zip(missing).Where(each => each.Second != 0)
                .ToDictionary(each => each.First.Name, each => each.Second),
            WithRareLevels = unlisted.Contains(true) ? [.. unlisted[true].Select(column => column.Name)] : null,
        };
        RequireRows(participants, study, people?[0] ?? analysed);
        RequireListed(study, unlisted[false].FirstOrDefault());
        return participants;
    }

    /// <summary>Under a threshold, the message is the same for no rows and for a few.</summary>
    private static void RequireRows(Participants counts, Study study, long people)
    {
        int cellMin = study.CellMin;
        if (people >= cellMin)
        {
            return;
        }

        string missing = string.Join(", ", counts.Missing.OrderByDescending(each => each.Value).Take(8)
            .Select(each => $"\"{each.Key}\" ({each.Value?.ToString(CultureInfo.InvariantCulture) ?? "withheld"})"));
        throw new MalformedInputException("study",
            (cellMin > 1 ? $"over all sites, fewer than {cellMin} selected {study.Unit} (node.policy.cell-min) have"
                : "no row has")
            + " a value in every column that the analyses need. " + (missing.Length == 0 ? "Correct or widen data.where."
                : $"Missing values: {missing}. Leave out the columns that are mostly empty."));
    }

    /// <summary>
    /// Returns the counts that may be published alongside their total. Subtracting the published counts from the total gives
    /// the sum of the withheld counts (or a lower bound, if rows are counted twice). While this difference is below the
    /// disclosure threshold, the smallest remaining count is withheld too.
    /// </summary>
    /// <param name="people">The people behind each count and behind the total; null if each row is a person.</param>
    internal static long?[] ShownBeside(IEnumerable<long?> counts, long? total, int cellMin, long[]? people = null)
    {
        long?[] shown = [.. counts.Select((count, at) => Shown(count, people?[at], cellMin))];
        long? PeopleAt(int at) => people?[at] ?? shown[at];
        while (shown.Contains(null) && total is not null
            && Enumerable.Range(0, shown.Length).Where(at => shown[at] > 0).ToArray() is [_, ..] open
            && Threshold.IsFew(total - shown.Sum(), (people?[^1] ?? total) - open.Sum(PeopleAt), cellMin))
        {
            shown[open.MinBy(PeopleAt)] = null;
        }

        return shown;
    }

    private static long? Shown(long? count, long? people, int cellMin) =>
        Threshold.IsFew(people ?? count, cellMin) ? null : count;

    private static void RequireListed(Study study, StudyColumn? column)
    {
        if (column is null)
        {
            return;
        }

        throw new MalformedInputException("study", column.Levels is { } levels
            ? $"the column \"{column.Name}\" has a level that no site may disclose, because no site has at least "
                + $"{study.CellMin} {(study.CountsPeople ? "people" : "complete rows")} with that level "
                + "(node.policy.cell-min). Disclosed levels: "
                + $"{(levels.Count == 0 ? "none" : Quote.List(levels))}. Declare all levels in the run file, as in "
                + $"{(study.Label is null ? "analysis" : "model.trees")}.levels {{ \"{column.Name}\" = [...] }}, or use "
                + "data.where to keep only rows with a disclosed level."
            : $"the column \"{column.Name}\" holds {(column.IsDate ? "dates" : "numbers")}, but at one or more sites it also "
                + "contains a few values of another type. Each site can check how the column is read with `fedactors data show "
                + "FILE`.");
    }
}

namespace FedActors.Computations.Statistics;

/// <summary>
/// Computes one site's contribution to the column sums from its table profile, subject to its disclosure threshold.
/// </summary>
/// <param name="layout">The layout of the vector.</param>
/// <param name="isMasked">
/// Whether the contribution is sent masked. If so, counts are exact and the seed node applies the disclosure threshold to their
/// totals.
/// </param>
internal sealed class ColumnSums(ColumnLayout layout, TableProfile profile, int cellMin, bool isMasked)
{
    /// <summary>
    /// The row count that the site reports. If only a few rows lack a usable label, they are not counted, because subtracting
    /// the reported number of training rows would reveal how many there are.
    /// </summary>
    public long Rows { get; } =
        profile.Rows - (Unusable(layout.Fields[^1], profile) is var few && Threshold.IsFew(few, cellMin) ? few : 0);

    /// <summary>The rows behind the profile, if people may have several; otherwise null.</summary>
    public SiteRows? Source { get; init; }

    /// <summary>The profile with its extreme values, if the published figures may lack them.</summary>
    public TableProfile? Exact { get; init; }

    /// <summary>
    /// The disclosure threshold in people. Without masks, the site says only whether a level or class reaches it. Null if the
    /// site belongs to the run's author, and so always gives its number.
    /// </summary>
    public int? PeopleMin { get; init; } = cellMin;

    /// <summary>Writes this site's contribution to a round.</summary>
    /// <param name="round">The round number, 1 or 2.</param>
    /// <param name="sums">The summed vector after the previous round.</param>
    /// <param name="part">Receives the contribution. It must have the length of the vector.</param>
    public void Fill(int round, ReadOnlySpan<float> sums, Span<float> part)
    {
        part.Clear();
        if (round == 1)
        {
            WritePeople(part);
        }
        else
        {
            WriteTails(sums, part);
        }

        if (Rows < cellMin)
        {
            return;
        }

        part[0] = round == 1 ? (float)(Rows / layout.RowsUnit) : 0;
        for (int field = 0; field < layout.Fields.Count; field++)
        {
            ColumnLayout.Field wanted = layout.Fields[field];
            if (profile.Find(wanted.Name) is not { } column)
            {
                continue;
            }

            if (wanted.Words is null)
            {
                Measure(NumberDisclosure.Limit(column, Rows, cellMin, isMasked), round, layout.FrameOf(sums, field, round), part, field);
            }
            else if (round == 1)
            {
                long[] counts = Limit(Count(column, wanted));
                for (int i = 0; i < counts.Length; i++)
                {
                    part[layout.OffsetOf(field) + i] = (float)(counts[i] / layout.RowsUnit);
                }
            }
        }
    }

    private static long Unusable(ColumnLayout.Field label, TableProfile profile) => profile.Find(label.Name) is not { } column ? 0
        : profile.Rows - (label.Words is null ? column.Present : Count(column, label).Sum());

    private static long[] Count(ColumnProfile column, ColumnLayout.Field wanted)
    {
        IReadOnlyList<string> words = wanted.Words!;
        if (column.Levels.Count == 0 && Wording.AreYesNo(words))
        {
            // This site stores the column as 0 and 1, whereas other sites store it as text.
            long ones = (long)Math.Round(column.Present * column.Mean), zeros = column.Present - ones;
            return Wording.YesOrNo(words[0]) == false ? [zeros, ones] : [ones, zeros];
        }

        var places = new CategoryIndex(words);
        int other = wanted.Other is { } name ? places.Of(name) : -1;
        long[] counts = new long[words.Count];
        foreach (CategoryCount category in column.Levels)
        {
            if ((places.Of(category.Value) is >= 0 and var known ? known : other) is >= 0 and var place)
            {
                counts[place] += category.Count;
            }
        }

        if (other >= 0 && column.LongList is { } counted)
        {
            counts[other] += column.Present - counted.Sum(level => level.Count);
        }

        return counts;
    }

    private void WritePeople(Span<float> part)
    {
        ColumnLayout.Field[] fields = [.. layout.Fields.Where(field => field.Words is not null)];
        Dictionary<string, long[]> people = Source is { People.Repeat: true } rows ? LevelPeople.Count(rows, fields) : [];
        foreach ((int at, ColumnLayout.Field field) in layout.Fields.Index())
        {
            if (field.Words is null || profile.Find(field.Name) is not { } column)
            {
                continue;
            }

            WriteCounts(part, at, people.GetValueOrDefault(field.Name) ?? Array.ConvertAll(Count(column, field), BoundPeople));
        }
    }

    /// <summary>Of a long column, only the sample counts. A site that has enough such people itself needs no total.</summary>
    private void WriteTails(ReadOnlySpan<float> sums, Span<float> part)
    {
        foreach ((int at, ColumnLayout.Field field) in layout.Fields.Index().SkipLast(1))
        {
            if (field.Words is not null || (Exact ?? profile).Find(field.Name)?.Sample is not { } sorted)
            {
                continue;
            }

            (double centre, double unit) = layout.FrameOf(sums, at, ColumnLayout.Rounds);
            int below = sorted.TakeWhile(value => value <= centre - (TableScale.Limit * unit)).Count();
            int above = sorted.Reverse().TakeWhile(value => value >= centre + (TableScale.Limit * unit)).Count();
            WriteCounts(part, at, [BoundPeople(below), BoundPeople(above)]);
        }
    }

    private void WriteCounts(Span<float> part, int field, long[] people)
    {
        for (int i = 0; i < people.Length; i++)
        {
            part[layout.PeopleOffsetOf(field) + i] = Math.Min(1, (float)LimitPeople(people[i]) / ColumnLayout.PeopleUnit);
        }
    }

    /// <summary>Returns the fewest people who can have so many rows.</summary>
    private long BoundPeople(long rows)
    {
        int rowsPerPerson = Source?.People.RowsMax ?? 1;
        return (rows + rowsPerPerson - 1) / rowsPerPerson;
    }

    private long LimitPeople(long people)
    {
        if (isMasked || PeopleMin is not { } least)
        {
            return people;
        }

        return people < least ? 0 : least;
    }

    private long[] Limit(long[] counts)
    {
        // Some rows are excluded from the reported row count, but their levels are not known here, so subtract the excess from
        // the largest count.
        int largest = Array.IndexOf(counts, counts.Max());
        counts[largest] = Math.Max(0, counts[largest] - Math.Max(0, counts.Sum() - Rows));
        SmallCells.Suppress(counts, Rows, isMasked ? 1 : cellMin);
        return counts;
    }

    private void Measure(ColumnProfile column, int round, (double Centre, double Unit) frame, Span<float> part, int field)
    {
        double share = column.Present / layout.RowsUnit, distance = (column.Mean - frame.Centre) / frame.Unit;
        double spread = column.Present == 0 ? 0 : column.Squares / column.Present / (frame.Unit * frame.Unit);
        Span<float> moments = part.Slice(layout.MomentsOf(field, round), ColumnLayout.Moments);
        (moments[0], moments[1], moments[2]) = ((float)share, (float)(share * distance), (float)(share * ((distance * distance) + spread)));
        if (round < ColumnLayout.Rounds || layout.Bins == 0 || column.Quantiles.Count == 0)
        {
            return;
        }

        double[] bins = new double[layout.Bins];
        double before = 0;
        for (int bin = 0; bin < bins.Length; bin++)
        {
            double below = bin == bins.Length - 1 ? 1 : ShareBelow(column.Quantiles, frame.Centre + (ColumnLayout.Edges[bin] * frame.Unit));

            // Round to whole rows, because interpolated fractions would reveal the quantiles that they were computed from.
            double rows = Math.Round(below * column.Present);
            (bins[bin], before) = (rows - before, rows);
        }

        SmallCells.Merge(bins, isMasked ? 1 : cellMin);
        for (int bin = 0; bin < bins.Length; bin++)
        {
            part[layout.HistogramOf(field) + bin] = (float)(bins[bin] / layout.RowsUnit);
        }
    }

    /// <summary>Estimates the fraction of values below a bound by linear interpolation between quantiles.</summary>
    private static double ShareBelow(IReadOnlyList<double> quantiles, double bound)
    {
        if (bound <= quantiles[0])
        {
            return 0;
        }

        int parts = Math.Max(1, quantiles.Count - 1);
        for (int i = 1; i < quantiles.Count; i++)
        {
            if (bound < quantiles[i])
            {
                return (i - 1 + ((bound - quantiles[i - 1]) / (quantiles[i] - quantiles[i - 1]))) / parts;
            }
        }

        return 1;
    }
}

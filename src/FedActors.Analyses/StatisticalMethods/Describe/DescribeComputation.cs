namespace FedActors.Analyses.StatisticalMethods.Describe;

/// <summary>Computes a descriptive table in the rounds that <see cref="DescribeStep"/> lists.</summary>
internal sealed class DescribeComputation(DescribePlan plan) : IComputation<DescribeState, DescribeQuery>
{
    private int CellMin => plan.Study.CellMin;

    public DescribeState Start() => new(DescribeStep.Groups, [], [], [], []);

    public DescribeQuery? Ask(DescribeState state) => OpenCuts(state) is var cuts
        && state.Step >= DescribeStep.Squares && state.Cells.Length + cuts.Length == 0 ? null
        : new DescribeQuery(state.Step, state.Levels, state.Cells, cuts);

    public SumLayout Layout(DescribeQuery query) => query.Step switch
    {
        DescribeStep.Groups => CountsRound.Layout(plan.Study, plan.Groups)
            .Fixed(SumTopic.Description, "sites", plan.Groups).Fixed(SumTopic.Description, "notBinary", plan.Columns.Count),
        DescribeStep.Counts => query.Levels.Index().Aggregate(
            new SumLayout(), (layout, each) => layout.Part($"{each.Index}", CountsRound.Layout(plan, each.Index, each.Item))),
        DescribeStep.Squares => new SumLayout().Exact(SumTopic.Description, "squares", query.Cells.Length),
        _ => new SumLayout().Fixed(SumTopic.Description, "far", query.Cells.Length)
            .Fixed(SumTopic.Description, "below", query.Cuts.Length * Quartiles.CutCount)
            .Fixed(SumTopic.Description, "upTo", query.Cuts.Length * Quartiles.CutCount),
    };

    public void Answer(DescribeQuery query, ISiteData data, SumWriter sum)
    {
        SiteFigures site = SiteFigures.Of(plan, data);
        switch (query.Step)
        {
            case DescribeStep.Groups:
                AnswerGroups(site, data, sum);
                break;
            case DescribeStep.Counts:
                foreach ((int column, int levels) in query.Levels.Index())
                {
                    Require(levels == (plan.Columns[column].Levels?.Count ?? (levels == 2 && IsBinary(data, column) ? 2 : 1)));
                    CountsRound.Answer(plan.Study, site, column, levels, sum.Part($"{column}"));
                }

                break;
            case DescribeStep.Squares:
                foreach ((int at, DescribeCell cell) in query.Cells.Index())
                {
                    Require(site.AllowsMoments(cell.Column, cell.Group));
                    sum.Values("squares")[at] = SiteFigures.Squares(site.Sorted(cell.Column, cell.Group), cell.Mean);
                }

                break;
            default:
                AnswerSearch(query, site, sum);
                break;
        }
    }

    public DescribeState Update(DescribeState state, SumReader total) => state.Step switch
    {
        DescribeStep.Groups => new DescribeState(
            DescribeStep.Counts,
            [.. plan.Columns.Zip(total.Integers("notBinary"), (column, sites) => column.Levels?.Count ?? (sites > 0 ? 1 : 2))],
            total.Integers("sites"), CountsRound.Read(total), []) { People = CountsRound.ReadPeople(plan.Study, total) },
        DescribeStep.Counts => ReadCounts(state, total),
        DescribeStep.Squares => ReadSquares(state, total.Values("squares")),
        _ => ReadSearch(state, total),
    };

    public AnalysisResult Finish(DescribeState state)
    {
        foreach (var cell in state.Searches.GroupBy(search => (search.Cuts.Column, search.Cuts.Group)))
        {
            (long?[][] counts, double?[][] values) = state.Figures[cell.Key.Column];
            int rowsMin = plan.Study.RowsMinWith(state.Figures[cell.Key.Column].Repeats(cell.Key.Group));
            for (int quartile = 1; quartile <= 3; quartile++)
            {
                values[cell.Key.Group][ColumnFigures.FirstQuartile + quartile - 1] = Quartiles.Of(
                    counts[0][cell.Key.Group]!.Value, quartile, rowsMin, rank => cell.First(search => search.Rank == rank).Value);
            }
        }

        return new DescribeTable(plan, state.Sizes, state.People, state.Figures).Result();
    }

    private static DecimalCuts[] OpenCuts(DescribeState state) =>
        [.. state.Searches.Where(search => search.IsOpen).Select(search => search.Cuts).Distinct()];

    private static void Require(bool isAllowed)
    {
        if (!isAllowed)
        {
            throw new DisclosureException("the query asks for a descriptive statistic that this site has withheld");
        }
    }

    private static void AnswerSearch(DescribeQuery query, SiteFigures site, SumWriter sum)
    {
        Require(query.Cells.All(cell => site.AllowsSearch(cell.Group)) && query.Cuts.All(cuts => site.AllowsSearch(cuts.Group)));
        foreach ((int at, DescribeCell cell) in query.Cells.Index())
        {
            sum.Integers("far")[at] = site.CountFar(cell.Column, cell.Group, cell.Mean, cell.Deviation);
        }

        Span<long> below = sum.Integers("below"), upTo = sum.Integers("upTo");
        foreach ((int at, DecimalCuts cuts) in query.Cuts.Index())
        {
            double[] sorted = site.Sorted(cuts.Column, cuts.Group);
            for (int i = 0; i < Quartiles.CutCount && sorted.Length > 0; i++)
            {
                double cut = cuts.At(i);
                below[(at * Quartiles.CutCount) + i] = SiteFigures.CountBelow(sorted, cut);
                upTo[(at * Quartiles.CutCount) + i] = SiteFigures.CountBelow(sorted, Math.BitIncrement(cut));
            }
        }
    }

    private bool IsBinary(ISiteData data, int column) =>
        data[plan.Columns[column].Name].ToArray().All(value => value is 0 or 1 or double.NaN);

    private void AnswerGroups(SiteFigures site, ISiteData data, SumWriter sum)
    {
        CountsRound.Write(plan.Study, site.Sizes, site.People, sum);
        for (int group = 0; group < plan.Groups; group++)
        {
            sum.Integers("sites")[group] = site.HasRows(group) ? 1 : 0;
        }

        for (int column = 0; column < plan.Columns.Count; column++)
        {
            sum.Integers("notBinary")[column] = plan.Columns[column].Levels is null && !IsBinary(data, column) ? 1 : 0;
        }
    }

    private DescribeState ReadCounts(DescribeState state, SumReader total)
    {
        var pooled = new List<DescribeCell>();
        ColumnFigures[] figures =
            [.. plan.Columns.Select((_, column) => CountsRound.Read(plan, state, column, total.Part($"{column}"), pooled))];
        return state with { Step = DescribeStep.Squares, Figures = figures, Cells = [.. pooled] };
    }

    private DescribeState ReadSquares(DescribeState state, double[] squares)
    {
        (List<DescribeCell> cells, List<RankSearch> searches) = ([], []);
        foreach ((DescribeCell cell, double own) in state.Cells.Zip(squares))
        {
            long present = state.Figures[cell.Column].Counts[0][cell.Group]!.Value;
            double deviation = Math.Sqrt(own / Math.Max(1, present - 1));
            double?[] values = state.Figures[cell.Column].Values[cell.Group];
            (values[ColumnFigures.Mean], values[ColumnFigures.Deviation]) = (cell.Mean, present > 1 ? deviation : null);
            if (cell.IsSearchable)
            {
                int rowsMin = plan.Study.RowsMinWith(state.Figures[cell.Column].Repeats(cell.Group));
                DecimalCuts cuts = Quartiles.Around(cell.Column, cell.Group, cell.Mean, deviation);
                searches.AddRange(Enumerable.Range(1, 3).SelectMany(quartile => Quartiles.Ranks(present, quartile, rowsMin))
                    .Distinct().Select(rank => new RankSearch(cuts, rank)));
                cells.AddRange(CellMin > 1 ? [cell with { Deviation = deviation }] : []);
            }
        }

        return state with { Step = DescribeStep.Search, Cells = [.. cells], Searches = [.. searches] };
    }

    private DescribeState ReadSearch(DescribeState state, SumReader total)
    {
        foreach ((DescribeCell cell, long far) in state.Cells.Zip(total.Integers("far")))
        {
            double?[][] values = state.Figures[cell.Column].Values;
            if (ColumnFigures.IsDominated(far, state.Figures[cell.Column].PeopleWithValue(cell.Group)!.Value, CellMin))
            {
                values[cell.Group][ColumnFigures.Mean] = values[cell.Group][ColumnFigures.Deviation] = null;
            }
        }

        (long[] below, long[] upTo) = (total.Integers("below"), total.Integers("upTo"));
        var starts = OpenCuts(state).Index().ToDictionary(each => each.Item, each => each.Index * Quartiles.CutCount);
        RankSearch Refine(RankSearch search) => !search.IsOpen ? search : Quartiles.Refine(
            search, below.AsSpan(starts[search.Cuts], Quartiles.CutCount), upTo.AsSpan(starts[search.Cuts], Quartiles.CutCount));
        return state with { Cells = [], Searches = [.. state.Searches.Select(Refine)] };
    }
}

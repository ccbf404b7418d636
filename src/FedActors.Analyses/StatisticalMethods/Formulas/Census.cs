using FedActors.Analyses.Pooling;

namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>
/// The first round of a model fit. This round counts rows and levels, finds unusable values and applies the disclosure rules.
/// </summary>
internal sealed record Census(long Rows, double OutcomeSum, Coding Coding)
{
    /// <summary>All people, then those with a censored row and those with an event; null if each row is a person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long[]? People { get; init; }

    public static SumLayout Layout(ModelFrame frame) => ValueChecks.AddTo(ModelDisclosure.AddTo(new SumLayout(), frame), frame)
        .Count(SumTopic.Terms, "rows")
        .Count(SumTopic.Terms, "levels", frame.Variables.Sum(variable => variable.Levels?.Count ?? 0))
        .Exact(SumTopic.Terms, "outcome").Exact(SumTopic.Terms, "sums", frame.Variables.Count)
        .WithPeople(SumTopic.Terms, frame.Study, 3);

    /// <exception cref="DisclosureException">The site has too few rows for this model.</exception>
    public static void Answer(ModelFrame frame, ISiteData data, SumWriter sum)
    {
        ModelDisclosure.RequireRows(data);
        if (!ValueChecks.Pass(frame, data, sum))
        {
            return;
        }

        Span<long> counts = sum.Integers("levels");
        foreach ((int index, Variable variable) in frame.Variables.Index())
        {
            if (variable.Levels is null)
            {
                sum.Values("sums")[index] = Sum(PooledMoments.SelectForCentre(variable.Values(data), data));
                continue;
            }

            foreach (double level in variable.Values(data))
            {
                counts[(int)level]++;
            }

            counts = counts[variable.Levels.Count..];
        }

        sum.Integers("rows")[0] = data.Rows;
        double[] outcomes = frame.Outcome(data);
        sum.Values("outcome")[0] = Sum(outcomes);
        sum.WritePeople(frame.Study,
            () => [data.People.All, .. data.People.CountByCell(2, row => frame.Time is null ? -1 : (int)outcomes[row])]);
        ModelDisclosure.CheckSite(frame, data, LevelsOf(frame, sum.Integers("levels").ToArray()), sum);
    }

    /// <summary>
    /// Applies the site's disclosure rules before each later round, in case the seed node skipped the first round, which
    /// normally applies them.
    /// </summary>
    /// <exception cref="DisclosureException">The site has too few rows for this model.</exception>
    public static void RequireAnswerable(ModelFrame frame, ISiteData data)
    {
        if (data.CellMin > 1)
        {
            data.Cached((typeof(Census), frame.Formula.Text, frame.OutcomeLabel), () =>
            {
                var sum = new SumWriter(Layout(frame));
                Answer(frame, data, sum);
                return sum.Integers("unusable").ContainsAnyExcept(0)
                    ? throw new DisclosureException("the site's rows have values that the formula does not allow") : sum;
            });
        }
    }

    /// <exception cref="AnalysisException">The model cannot be fitted to the data.</exception>
    public static Census Read(ModelFrame frame, SumReader total)
    {
        ValueChecks.Require(frame, total);
        long rows = total.Integers("rows")[0];
        int[][] levels = LevelsOf(frame, total.Integers("levels"));
        List<DesignColumn> columns = Design.ColumnsOf(frame, levels);
        if (rows <= columns.Count)
        {
            throw new AnalysisException($"the model has {columns.Count} coefficients, but only {rows} complete rows. "
                + "It needs more rows than coefficients: use fewer terms or levels.") { Setting = "formula" };
        }

        RequireLevels(frame, levels);
        long[]? people = total.ReadPeople(frame.Study);
        ModelDisclosure.CheckTotal(frame, people?[0] ?? rows, columns.Count, total);
        double[] sums = total.Values("sums");
        double CentreOf(DesignColumn column) =>
            frame.HasIntercept && column.Factors is [{ Level: null, Part: 0 } only] ? sums[only.Variable] / rows : 0;
        return new Census(rows, total.Values("outcome")[0], new Coding(levels, [.. columns.Select(CentreOf)]))
        {
            People = people,
        };
    }

    private static void RequireLevels(ModelFrame frame, int[][] levels)
    {
        foreach ((Variable variable, int[] present) in frame.Variables.Zip(levels).Where(each => each.First.Levels is not null))
        {
            if (present.Length < 2)
            {
                throw variable.Node.Error(
                    $"{variable.Name} has the same level in all analysed rows. Remove it from the formula.");
            }

            if (variable.Reference is { } reference && present[0] != reference)
            {
                throw variable.Node.Error(
                    $"no analysed row has the reference level \"{variable.Levels![reference]}\". Choose another.");
            }
        }
    }

    private static int[][] LevelsOf(ModelFrame frame, long[] counts)
    {
        var levels = new int[frame.Variables.Count][];
        for (int index = 0, start = 0; index < levels.Length; start += frame.Variables[index++].Levels?.Count ?? 0)
        {
            Variable variable = frame.Variables[index];
            levels[index] = [.. Enumerable.Range(0, variable.Levels?.Count ?? 0)
                .Where(level => counts[start + level] > 0).OrderBy(level => level != variable.Reference)];
        }

        return levels;
    }

    // Not vectorised, so that the result is bit-identical on every processor.
    private static double Sum(ReadOnlySpan<double> values)
    {
        double sum = 0;
        foreach (double value in values)
        {
            sum += value;
        }

        return sum;
    }
}

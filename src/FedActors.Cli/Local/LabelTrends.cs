namespace FedActors.Cli.Local;

/// <summary>
/// How a site's columns go with a label of two classes. Only <c>init</c> can compare that on all rows. A run sees only the few
/// test rows of a small site, and trees can learn a reversal.
/// </summary>
internal sealed class LabelTrends
{
    // In standard errors. This check comes before that of the run, so it adds almost no chance of a false question.
    private const double SkillMax = -4;

    // Larger sites have enough test rows for the run's own check.
    private const int RowsMax = 20_000, CellsMax = 2_000_000;

    private readonly string _classes;
    private readonly double[] _outcomes;
    private readonly Dictionary<(string Column, string? Level), Term> _terms = [];
    private readonly int _people;
    private readonly bool _isConfirmed;

    private LabelTrends(SiteRows rows, ValueColumn label, IEnumerable<ValueColumn> features)
    {
        string[] classes = [.. label.Words!.Select(NameLevel)];
        string last = classes.Max(StringComparer.Ordinal)!;
        _classes = string.Join('\n', classes.Order(StringComparer.Ordinal));
        _outcomes = Standardise(Indicate(label, Array.IndexOf(classes, last)));
        (_people, _isConfirmed) = (rows.People.All, rows.Table.Options.ConfirmedLabel);
        foreach (ValueColumn column in features)
        {
            string name = Wording.Key(column.Name);
            if (column.Words is null)
            {
                _terms[(name, null)] = CreateTerm(column.Values.ToArray());
            }

            foreach ((int level, string word) in (column.Words ?? []).Index())
            {
                _terms[(name, NameLevel(word))] = CreateTerm(Indicate(column, level));
            }
        }
    }

    /// <summary>Returns null unless the label has two classes and the table is small.</summary>
    public static LabelTrends? Read(SiteRows rows)
    {
        Table table = rows.Table;
        if (table.Options is not { IsRegression: false, Label: { } name }
            || table.Profile.Find(name) is not { Categories.Count: 2, Doubt: null } label)
        {
            return null;
        }

        ColumnProfile[] features = [.. SiteTable.Offered(table.Profile, table.Options)
            .Where(column => column is { PassedOver: null, Doubt: null, LongList: null, IsConstant: false })];
        long cells = table.Profile.Rows * features.Sum(column => Math.Max(1, column.Categories.Count));
        if (table.Profile.Rows > RowsMax || cells > CellsMax)
        {
            return null;
        }

        ValueColumn[] read =
            new ValueReader(table, [.. features.Prepend(label).Select(WithoutLevels)]) { SkipsInvalid = true }.Run();
        return read[0].Words is { Count: 2 } ? new LabelTrends(rows, read[0], read.Skip(1)) : null;
    }

    /// <summary>Returns the question about the site that contradicts the others most, if it does so clearly.</summary>
    public static Finding[] Compare(IEnumerable<(string Site, LabelTrends? Trends)> sites)
    {
        (string Site, LabelTrends Trends)[] known =
            [.. from each in sites where each.Trends is { _isConfirmed: false } select (each.Site, each.Trends)];
        IEnumerable<Finding> reversed =
            from each in known
            let others = known.Select(other => other.Trends).Where(other => other != each.Trends)
            let skill = each.Trends.MeasureSkill([.. others.Where(other => other._classes == each.Trends._classes)])
            where skill < SkillMax
            orderby skill
            select new Finding.ReversedLabel(each.Site);
        return [.. reversed.Take(1)];
    }

    private static (ColumnProfile, IReadOnlyList<string>?) WithoutLevels(ColumnProfile column) => (column, null);

    private static string NameLevel(string word) => Wording.YesOrNo(word)?.ToString() ?? CategoryKey.Of(word);

    private static double[] Indicate(ValueColumn column, int level) =>
        Array.ConvertAll(column.Values.ToArray(), value => double.IsNaN(value) ? value : Convert.ToDouble(value == level));

    /// <summary>Missing values, and all values of a constant column, become 0.</summary>
    private static double[] Standardise(double[] values)
    {
        double[] present = [.. values.Where(double.IsFinite).DefaultIfEmpty()];
        double mean = present.Average(), deviation = Math.Sqrt(present.Average(value => (value - mean) * (value - mean)));
        return Array.ConvertAll(values, value => double.IsFinite(value) && deviation > 0 ? (value - mean) / deviation : 0);
    }

    private Term CreateTerm(double[] values)
    {
        double[] standard = Standardise(values);
        return new(standard, standard.Zip(_outcomes, (value, outcome) => value * outcome).Sum());
    }

    /// <summary>Weighs each term by its trend at the other sites, and returns how well that ranks this site's rows.</summary>
    private double MeasureSkill(LabelTrends[] others)
    {
        var scores = new double[_outcomes.Length];
        foreach (((string, string?) name, Term term) in _terms)
        {
            double weight = others.Sum(other => other._terms.GetValueOrDefault(name)?.Trend ?? 0);
            for (int row = 0; row < scores.Length; row++)
            {
                scores[row] += weight * term.Values[row];
            }
        }

        return CreateTerm(scores).Trend / scores.Length * Math.Sqrt(_people);
    }

    /// <param name="Trend">The correlation with the label, times the number of rows.</param>
    private sealed record Term(double[] Values, double Trend);
}

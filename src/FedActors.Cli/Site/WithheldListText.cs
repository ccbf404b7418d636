namespace FedActors.Cli.Site;

/// <summary>Shows withheld lists to whoever holds the rows, and says how to allow each.</summary>
internal static class WithheldListText
{
    private const int ExampleCount = 3, ListsMax = 20;

    /// <summary>Returns the setting that allows a column, as <c>--set</c> takes it.</summary>
    /// <param name="section">The section that describes the table.</param>
    public static string WriteAllowance(string column, string section = "data.csv") =>
        $"{section}.categorical+={HoconText.Quoted(column)}";

    /// <param name="label">The column that the lists' worth refers to; null if there is none.</param>
    /// <param name="allow">Returns the ways to allow a column.</param>
    public static IEnumerable<string> Describe(IReadOnlyList<WithheldList> lists, string? label, Func<string, string[]> allow)
    {
        if (lists is [])
        {
            yield break;
        }

        yield return $"These values are withheld and count as \"{SchemaColumn.Other}\". "
            + "Allow a column only if it identifies nobody:";
        foreach (WithheldList list in lists.OrderByDescending(list => list.Share).Take(ListsMax))
        {
            string all = Figures.Count(list.Withheld.Length + list.Permitted.Length, "frequent value");
            string count = list.Permitted is [] ? all : $"{list.Withheld.Length} of {all}";
            string worth = list.Share is { } share ? $"; they explain {100 * share:0} % of {label}" : "";
            yield return "  " + SafeText.Line($"{list.Column}: {count}, such as {ListExamples(list.Withheld)}{worth}");
            foreach (string way in allow(list.Column))
            {
                yield return $"    {SafeText.Visible(way)}";
            }
        }

        if (lists.Count > ListsMax)
        {
            yield return $"  and {Figures.Count(lists.Count - ListsMax, "more column")}";
        }
    }

    public static string ListExamples(IEnumerable<CategoryCount> values) =>
        Quote.List(values.OrderByDescending(level => level.Count).Take(ExampleCount).Select(level => level.Value));
}

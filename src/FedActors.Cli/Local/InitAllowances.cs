namespace FedActors.Cli.Local;

/// <summary>What <c>init</c> asks and shows about the values that only one file has.</summary>
internal static class InitAllowances
{
    /// <summary>The lines for a kit whose table <c>init</c> has read.</summary>
    public const string ComparedSetting =
        "\n# init has compared this table with the others, and has shown the categories that only it has.\n"
        + "node.policy.own-values = disclose\n";

    /// <summary>Asks about each withheld list that predicts the label, and returns the settings that allow the chosen.</summary>
    /// <param name="question">Without a terminal, it allows nothing.</param>
    /// <exception cref="MalformedInputException">Nobody can be asked, and a short list predicts the label.</exception>
    public static string[] Ask(InitPlan plan, IReadOnlyList<InitTable> tables, AllowanceQuestion question)
    {
        WithheldList[] lists = [.. InitDisclosure.JoinLists(tables).Where(list => list.IsPredictive)];
        if (!question.CanAsk)
        {
            var questions = new InitQuestions();
            lists.Where(list => DataRequest.Names(plan.Rosters, list.Column)).ToList().ForEach(questions.AskAboutList);
            questions.RequireNone();
        }

        string[] allowed = question.Ask(lists, plan.Run.Data.Label ?? "the label");
        return Array.ConvertAll(allowed, column => WithheldListText.WriteAllowance(column));
    }

    /// <summary>Returns the values that the run makes public although only one site names them.</summary>
    public static IEnumerable<string> DescribeOwnValues(IReadOnlyList<InitTable> tables)
    {
        static string[] ListOwn(IEnumerable<SiteColumn> sites) =>
        [
            .. sites.SelectMany(column => ShortLists.ListNames(column.Words ?? [])).GroupBy(CategoryKey.Of)
                .Where(same => same.Count() == 1).Select(same => same.First()),
        ];
        string[] lines =
        [
            .. from same in tables.SelectMany(table => table.Disclosed.DistinctBy(column => Wording.Key(column.Name)))
                   .GroupBy(column => Wording.Key(column.Name))
               let own = ListOwn(same)
               where own is not []
               select $"  {SafeText.Line($"{same.First().Name}: {Quote.List(own)}")}",
        ];
        return lines is [] ? [] : lines.Prepend("Only one site has these categories. Check that they name nobody:");
    }
}

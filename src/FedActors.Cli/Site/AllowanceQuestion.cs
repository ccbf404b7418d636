namespace FedActors.Cli.Site;

/// <summary>Asks whoever holds the rows whether a list identifies anybody, if withholding it can cost accuracy.</summary>
/// <param name="answers">The terminal; null if nobody can be asked, in which case nothing is allowed.</param>
internal sealed class AllowanceQuestion(TextReader? answers, TextWriter output)
{
    public static AllowanceQuestion AtTerminal =>
        new(Console.IsInputRedirected || Console.IsErrorRedirected ? null : Console.In, Console.Error);

    public bool CanAsk => answers is not null;

    /// <summary>Returns the columns that the person has allowed.</summary>
    /// <param name="label">Null if no label is known, so that any list may matter.</param>
    public string[] Ask(IEnumerable<WithheldList> lists, string? label)
    {
        if (answers is null)
        {
            return [];
        }

        return [.. lists.Where(list => label is null || list.IsPredictive).Where(list => IsAllowed(list, label))
            .Select(list => list.Column)];
    }

    private bool IsAllowed(WithheldList list, string? label)
    {
        string worth = list.Share is { } share ? $"explains {100 * share:0} % of {label}" : "may help models";
        string examples = WithheldListText.ListExamples(list.Withheld);
        output.Write(Screen.Printable(SafeText.Line($"The column \"{list.Column}\", with values such as {examples}, {worth}. "
            + "Does it identify nobody, so that its values may be public even if only one site has them? [y/N]") + " "));
        return RunControlCommands.IsYes(answers!.ReadLine());
    }
}

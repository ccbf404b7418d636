namespace FedActors.Cli.Predictions;

/// <summary>Prints the coefficients of a regression model that was trained on a table.</summary>
internal static class CoefficientTable
{
    public static void Print(string path, ModelCard card)
    {
        if (Approximation.Of(card) is not { } notice || LinearTerm.AllOf(TrainedModel.Open(path)) is not { } terms)
        {
            return;
        }

        (SchemaLabel label, IReadOnlyList<string> classes) = (card.Schema!.Label, card.Schema.Label.Classes);
        bool hasRatios = classes.Count == 2;
        string[] heads = hasRatios ? ["coefficient", "odds ratio"] : label.IsClass ? [.. classes.Skip(1)] : ["coefficient"];
        var table = new FittedTable([("term", 0), .. heads.Select((head, at) => (head, at))]);
        foreach (LinearTerm term in terms)
        {
            IEnumerable<double> figures = hasRatios ? [term.Coefficients[0], Math.Exp(term.Coefficients[0])] : term.Coefficients;
            table.Add([ShownText.Shorten(term.Name, 48, "..."), .. figures.Select(figure => $"{figure:G5}")]);
        }

        string meaning = !label.IsClass ? label.Name
            : $"the log odds of {(hasRatios ? classes[1] : "each class")} against {classes[0]}";
        Console.Out.WriteLine(Screen.Printable($"coefficients for {meaning}, in the columns' own units:"));
        table.Write(Screen.For(wantsJson: false).Out);
        Console.Out.WriteLine(Screen.Printable($"note: {notice}"));
    }
}

using FedActors.Analyses.Features;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Cli.Predictions;

/// <summary>Describes the winner of a contest for <c>fedactors model show</c>.</summary>
internal static class AutoModelText
{
    public static void Print(AutoModelFile file)
    {
        (FeaturePlan plan, PlannedModel model, _) = file;
        if (file.IsPartial)
        {
            Console.Error.WriteLine(PartialTrees.OfContest.Notice());
        }

        Line($"model {file.Digest}");
        Line($"automatic model: {Figures.Count(model.Weights.Count(weight => weight != 0), "linear weight")} and "
            + $"{Figures.Count(model.Trees.Count, "tree")}, with the {SettingType.Kebab(model.Link)} link");
        if (plan.Smoothing is not null)
        {
            Line($"simple method: {SettingType.Kebab(model.Start)}");
        }

        string target = plan.Label.Column.Levels is { } classes ? CardText.Some(classes) : "a number";
        Line($"predicts {plan.Label.Column.Name}: {target}");
        FeatureText.Describe(plan, model.IsSimple).ToList().ForEach(Line);
        var table = new FittedTable(("column", 0), ("type", 1), ("features", 2));
        foreach (StudyColumn column in plan.Series is { Horizon: > 0 } ? plan.Inputs.Prepend(plan.Label.Column) : plan.Inputs)
        {
            table.Add([ShownText.Shorten(column.Name, 48, "..."), NameType(column), ListFeatures(plan, column)]);
        }

        table.Write(Screen.For(wantsJson: false).Out);
        if (file.MissingWords.Count > 0)
        {
            Line($"markers for missing values: {CardText.Some(file.MissingWords)}");
        }
    }

    private static string NameType(StudyColumn column) => column switch
    {
        { IsText: true } => "text",
        { Levels: { } levels } => Figures.Count(levels.Count, "level"),
        { IsDate: true } => "date",
        { Unit: { } unit } => $"number ({unit})",
        _ => "number",
    };

    private static string ListFeatures(FeaturePlan plan, StudyColumn column)
    {
        if (plan.Words.FirstOrDefault(words => words.Column == column.Name) is { } list)
        {
            return $"{Figures.Count(list.Buckets.Length, "bucket")} of words";
        }

        return string.Join(", ", plan.Features.Where(feature => feature.Column == column.Name )
            .CountBy(feature => SettingType.Kebab(feature.Kind))
            .Select(kind => kind.Value > 1 ? $"{kind.Value} {kind.Key}" : kind.Key));
    }

    private static void Line(string text) => Console.Out.WriteLine(Screen.Printable(text));
}

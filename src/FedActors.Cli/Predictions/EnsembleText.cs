using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Cli.Predictions;

/// <summary>Describes boosted trees for <c>fedactors model show</c>.</summary>
internal static class EnsembleText
{
    public static void Print(TreeModelFile file)
    {
        TreeModel model = file.Model;
        ILookup<int, TreeNode> nodes = model.Trees.SelectMany(tree => tree.Nodes).ToLookup(node => node.Feature);
        int depth = model.Trees.Select(tree => DepthOf(tree.Nodes, 0)).DefaultIfEmpty().Max();
        string each = model.Outputs > 1 ? $" ({model.Trees.Count / model.Outputs} per class)" : "";
        WarnIfPartial(file);
        Line($"model {file.Digest}");
        Line($"gradient-boosted trees: {Figures.Count(model.Trees.Count, "tree")}{each}, depth at most {depth}, "
            + $"{nodes[-1].Count()} leaves in total");
        Line($"predicts {model.Label.Name}: {(model.Label.Levels is { } classes ? CardText.Some(classes) : "a number")}");
        double[] gains = [.. model.Features.Select((_, feature) => nodes[feature].Sum(node => (double)node.Gain))];
        double total = gains.Sum();
        var table = new FittedTable(("column", 0), ("share of gain", 0), ("splits", 1), ("type", 2));
        foreach ((int feature, SchemaColumn column) in file.Schema.Columns.Index().OrderByDescending(column => gains[column.Index]))
        {
            string type = column.HasCategories ? Figures.Count(column.Categories.Count, "level")
                : column.Kind == ColumnKind.Date ? "date" : column.Unit is { } unit ? $"number ({unit})" : "number";
            string share = total > 0 ? Figures.Percent(gains[feature] / total) : "-";
            table.Add([ShownText.Shorten(column.Name, 48, "..."), share, $"{nodes[feature].Count()}", type]);
        }

        table.Write(Screen.For(wantsJson: false).Out);
        if (file.MissingWords.Count > 0)
        {
            Line($"markers for missing values: {CardText.Some(file.MissingWords)}");
        }
    }

    private static void WarnIfPartial(TreeModelFile file)
    {
        if (file.Partial is { } partial)
        {
            Console.Error.WriteLine(partial.Notice());
        }
    }

    private static int DepthOf(TreeNode[] nodes, int index) =>
        nodes[index].IsLeaf ? 0 : 1 + Math.Max(DepthOf(nodes, nodes[index].Left), DepthOf(nodes, nodes[index].Left + 1));

    private static void Line(string text) => Console.Out.WriteLine(Screen.Printable(text));
}

using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SiteModels;

/// <summary>
/// Replaces the covers of trees, which count other sites' rows, by a site's own counts. Explanations and the warnings about new
/// rows need covers, and then refer to that site's rows.
/// </summary>
internal static class TreeCovers
{
    private const int RowsMax = 5000;

    // A file's covers must be positive.
    private const float CoverMin = 0.01f;

    /// <summary>Removes the gains, and gives all leaves the same cover.</summary>
    public static Tree[] Remove(IEnumerable<Tree> trees) => Count([.. trees], []);

    /// <summary>Returns the file unchanged unless its trees have been through <see cref="Remove"/>.</summary>
    public static byte[] Fill(byte[] file, OwnRows own, CancellationToken cancellation)
    {
        var saved = SavedModel.FromBytes(file, "the global model");
        Tree[] CountOwn(IReadOnlyList<Tree> trees)
        {
            float[][] rows = ReadFeatures(saved.Load(), own, cancellation);
            return Count(trees, rows);
        }

        if (saved.ReadTrees() is { } plain && AreBare(plain.Model.Trees))
        {
            return (plain with { Model = plain.Model with { Trees = CountOwn(plain.Model.Trees) } }).ToBytes();
        }

        if (saved.ReadAuto() is { } auto && AreBare(auto.Model.Trees))
        {
            return (auto with { Model = auto.Model with { Trees = CountOwn(auto.Model.Trees) } }).ToBytes();
        }

        return file;
    }

    private static bool AreBare(IReadOnlyList<Tree> trees) =>
        trees is not [] && trees.SelectMany(tree => tree.Leaves).All(leaf => leaf.Cover == CoverMin);

    private static float[][] ReadFeatures(TableModel model, OwnRows own, CancellationToken cancellation)
    {
        var planned = (PlanFeatures)model.Features;
        int[] all = [.. Enumerable.Range(0, own.Lines.Length)], features = planned.Plan.SelectForTrees();

        // A fixed stride could pick one weekday or one series.
        int[] chosen = [.. all.OrderBy(row => ContentHash.Mix((ulong)row)).Take(RowsMax).Order()];
        if (planned.Plan.Series is null)
        {
            // No feature reads another row.
            own = own with { Lines = Array.ConvertAll(chosen, row => own.Lines[row]) };
            chosen = all = all[..chosen.Length];
        }

        InputBlock block = new ModelRows(model, own.Source.Table, own, cancellation).Select(all);
        return Array.ConvertAll(
            chosen, row => Array.ConvertAll(features, at => TreeModel.FeatureValue(planned.Read(block, row, at))));
    }

    /// <summary>The trees of several classes often share their splits, and so their counts.</summary>
    private static Tree[] Count(IReadOnlyList<Tree> trees, float[][] rows)
    {
        var counted = new Tree[trees.Count];
        int[] counts = [];
        for (int at = 0; at < counted.Length; at++)
        {
            counts = at > 0 && trees[at].HasSplitsOf(trees[at - 1]) ? counts : CountRows(trees[at].Nodes, rows);
            counted[at] = ReplaceCovers(trees[at], counts);
        }

        return counted;
    }

    private static int[] CountRows(TreeNode[] nodes, float[][] rows)
    {
        var counts = new int[nodes.Length];
        foreach (float[] row in rows)
        {
            int at = 0;
            while (nodes[at] is { IsLeaf: false } split)
            {
                at = split.GoesLeft(row[split.Feature]) ? split.Left : split.Left + 1;
            }

            counts[at]++;
        }

        return counts;
    }

    private static Tree ReplaceCovers(Tree tree, int[] counts)
    {
        TreeNode[] nodes = [.. tree.Nodes];
        for (int at = nodes.Length - 1; at >= 0; at--)
        {
            TreeNode node = nodes[at];
            float cover = node.IsLeaf ? Math.Max(counts[at], CoverMin) : nodes[node.Left].Cover + nodes[node.Left + 1].Cover;
            nodes[at] = node with { Cover = cover, Gain = 0 };
        }

        return new Tree(nodes);
    }
}

using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// The levels of a category that have enough rows in a node to choose their own side. The others follow the missing values if
/// that makes enough rows. Otherwise they and the missing values follow the most frequent level.
/// </summary>
internal sealed class NodeLevels
{
    private readonly int[] _scarce;

    /// <param name="rows">The node's rows by level.</param>
    /// <param name="nodeRows">All rows of the node, including those with a missing value.</param>
    /// <param name="rowsMin">The threshold in rows; 0 for none.</param>
    public NodeLevels(long[] rows, long nodeRows, long rowsMin)
    {
        Kept = [.. Enumerable.Range(0, rows.Length).Where(level => rows[level] >= rowsMin)];
        _scarce = Kept.Length == rows.Length ? [] : [.. Enumerable.Range(0, rows.Length).Where(level => rows[level] < rowsMin)];
        bool isRestScarce = rowsMin > 0 && nodeRows - Kept.Sum(level => rows[level]) < rowsMin;
        Host = isRestScarce && Kept is not [] ? Array.IndexOf(Kept, Kept.MaxBy(level => rows[level])) : null;
    }

    /// <summary>The levels among which a split is searched, in ascending order.</summary>
    public int[] Kept { get; }

    /// <summary>The place in <see cref="Kept"/> of the level that takes all other rows; null if those count as missing.</summary>
    public int? Host { get; }

    /// <param name="right">The places in <see cref="Kept"/> of the levels that go right.</param>
    public TreeNode CreateSplit(int feature, int[] right, bool missingGoesLeft)
    {
        bool restGoesLeft = Host is { } host ? !right.Contains(host) : missingGoesLeft;
        return new TreeNode(feature, 0, -1)
        {
            MissingGoesLeft = restGoesLeft,
            RightLevels = [.. right.Select(place => Kept[place]).Concat(restGoesLeft ? [] : _scarce).Order()],
        };
    }
}

namespace FedActors.Analyses.Fitters.Histograms;

internal enum LaneTask
{
    /// <summary>A histogram for each node, of the gradients with which the iteration began.</summary>
    Histograms,

    /// <summary>A <see cref="GradientSum"/> for each node, of the magnitudes of those gradients.</summary>
    Magnitudes,

    /// <summary>A <see cref="GradientSum"/> for each node, of the gradients after all finished trees.</summary>
    Leaves,
}

/// <summary>The part of a query for one unfinished iteration, which is called a lane.</summary>
/// <param name="Trees">The iteration's trees so far.</param>
/// <param name="Nodes">
/// The requested nodes, as pairs of an output index and a node index in that output's tree. If the outputs share their splits,
/// histograms and magnitudes name a projection of <see cref="GradientSketch"/> instead of an output.
/// </param>
/// <param name="Packing">The <see cref="BinPacking.Code"/> of the histograms.</param>
internal sealed record LaneQuery(LaneTask Task, byte[] Trees, int[] Nodes, int Packing = 0)
{
    /// <summary>The depth of the nodes, if the histograms' bins depend on it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Depth { get; init; }

    public int CountValues(HistogramLayout layout) =>
        Nodes.Length / 2 * (Task == LaneTask.Histograms ? layout.Length : GradientSum.Length);
}

namespace FedActors.Core.Training;

/// <summary>Model size limits for features that support fewer parameters than <see cref="ModelShape.DimensionMax"/>.</summary>
internal static class ModelLimits
{
    /// <summary>A region needs two float32 slots for each element of its sum.</summary>
    public const int RegionValuesMax = (ModelShape.DimensionMax - RegionBody.HeadLength) / RegionBody.PerElement;

    /// <summary>The four-byte indices of a sparse update must fit into one byte array.</summary>
    public const int SparseValuesMax = ModelShape.DimensionMax / sizeof(int);

    /// <exception cref="MalformedInputException">
    /// The model is too large for an option that the run uses. The message names the option and its limit.
    /// </exception>
    public static void Require(RunOptions run, int dimension)
    {
        if (run.IsRegion && dimension > RegionValuesMax)
        {
            throw new MalformedInputException(
                $"run {run.RunId}",
                $"the model has {dimension} values, but a region can sum at most {RegionValuesMax}. Connect the region's sites "
                + $"directly to the parent run's seed nodes.");
        }

        double share = run.Local.Compression.TopShare;
        if (share < 1 && share * dimension > SparseValuesMax)
        {
            throw new MalformedInputException(
                "compression.top-k",
                $"an update would keep {share * dimension:0} of {dimension} values, but the limit is {SparseValuesMax}. Set a "
                + "lower fraction.");
        }
    }
}

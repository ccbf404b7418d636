namespace FedActors.Analyses.Validation;

/// <summary>Recognises the rows of a study by their values, so that their order does not matter.</summary>
internal static class RowContents
{
    /// <summary>
    /// Returns a hash of each row of a study. The site's name is excluded, because different hosts may spell it differently.
    /// </summary>
    public static ulong[] Hash(Study study, ISiteData data)
    {
        (ulong[] contents, double[] values) = (new ulong[data.Rows], new double[data.Rows]);
        foreach (StudyColumn column in study.Columns.Where(column => column.Name != Study.SiteColumn))
        {
            ulong name = ContentHash.Hash(Wording.Key(column.Name));
            ulong[]? levels = column.Levels?.Select(level => ContentHash.Hash(Wording.Key(level))).ToArray();
            data.ColumnOf(column.Name).CopyTo(0, values);
            AddHashes(name, levels, values, contents);
        }

        return contents;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddHashes(ulong name, ulong[]? levels, double[] values, ulong[] contents)
    {
        for (int row = 0; row < contents.Length; row++)
        {
            contents[row] += double.IsNaN(values[row]) ? 0
                : ContentHash.Mix(name ^ (levels?[(int)values[row]] ?? BitConverter.DoubleToUInt64Bits(values[row] + 0.0)));
        }
    }
}

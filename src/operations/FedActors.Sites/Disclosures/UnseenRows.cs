namespace FedActors.Sites.Disclosures;

/// <summary>Keeps a study that scores the models of earlier runs off the rows that any of them may have learnt from.</summary>
/// <param name="runs">The runs, the latest first. A split by time is that of the first.</param>
internal sealed class UnseenRows(IReadOnlyList<string> runs, RecognisedRows known, ModelFolders models)
{
    /// <summary>Withholds the test rows that a model may have seen.</summary>
    public Side[] Restrict(StudyTable table, Side[] sides)
    {
        bool[] isSeen = FindSeen(table, run => SharedHoldOut(run) ? TestRowsOf.SharedSplit : TestRowsOf.OtherSplit);
        return [.. sides.Select((side, row) => side == Side.Test && isSeen[row] ? Side.Withheld : side)];
    }

    /// <summary>Marks as test rows all that may be scored if they are among the latest.</summary>
    public StudyTable RestrictLatest(StudyTable table)
    {
        if (runs is [])
        {
            return table;
        }

        bool[] isSeen = FindSeen(table, run => run == runs[0] ? TestRowsOf.SameRun : TestRowsOf.OtherSplit);
        return table.WithSides(Array.ConvertAll(isSeen, seen => seen ? Side.Training : Side.Test));
    }

    private bool SharedHoldOut(string run) =>
        models.FindLatest(run) is [{ Record: { SharesHoldOut: true, Data.TimeColumn: null } }, ..];

    private bool[] FindSeen(StudyTable table, Func<string, TestRowsOf> describeSplit)
    {
        var isSeen = new bool[table.AllRows];
        foreach (RowPast past in runs.Select(run => known.Recall(run, describeSplit(run))))
        {
            foreach ((int row, long line) in table.CompleteRows.Zip(table.Lines))
            {
                isSeen[row] |= !past.IsUnseen(line);
            }
        }

        return isSeen;
    }
}

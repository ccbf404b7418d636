namespace FedActors.Sites.Recognition;

/// <summary>
/// Marks the unpaired rows of an export that could be missing rows with changed cells. It compares the likelihood of a row's
/// cells if each was drawn again with some chance, and if the row is new.
/// </summary>
internal sealed class RowDoubts(RowPairs pairs, SharedColumn[] columns, ColumnEvidence evidence)
{
    // Beyond this many comparisons of cells, which take seconds, every unpaired row is doubtful.
    private const long ComparisonsMax = 1L << 32;

    // The least chance that a cell of an unpaired row has changed, and the odds from which a row is doubtful.
    private const double ChangeMin = 0.2, OddsMin = 0.01;

    private const int SampleMax = 1000, WeightUnit = 1000;

    /// <param name="missing">The known rows that have just gone missing.</param>
    public void Mark(int[] missing)
    {
        int[] rows = pairs.ListOpenRows();
        if ((double)missing.Length * rows.Length * columns.Length > ComparisonsMax)
        {
            Array.ForEach(rows, row => pairs.IsDoubtful[row] = true);
            return;
        }

        if (missing is [] || rows is [])
        {
            return;
        }

        double[] changes = ListChangeRates();
        uint[] weights = [.. columns.Zip(changes, (column, change) =>
            (uint)(WeightUnit * Math.Log(1 + ((1 - change) / change * Math.Exp(evidence.Weigh(column.Export))))))];
        double needed = WeightUnit * (Math.Log(OddsMin * missing.Length * rows.Length) - changes.Sum(Math.Log));
        uint[][] candidates = Array.ConvertAll(columns, column => SharedColumn.Gather(column.Export.Codes, rows));
        var scores = new uint[rows.Length];
        foreach (int place in missing)
        {
            SharedColumn.Score(candidates, Array.ConvertAll(columns, column => column.Known[place]), weights, scores);
            for (int at = 0; at < rows.Length; at++)
            {
                pairs.IsDoubtful[rows[at]] |= scores[at] >= needed;
            }
        }
    }

    /// <summary>A column that has changed in the paired rows, such as a balance, says nothing about the others.</summary>
    private double[] ListChangeRates()
    {
        int[] paired = ColumnEvidence.Sample(pairs.ListPairedRows(), SampleMax);
        double Measure(SharedColumn column) => paired.Count(row => !column.Agrees(pairs.Places[row], row));
        return Array.ConvertAll(columns, column => Math.Max(ChangeMin, Measure(column) / Math.Max(1, paired.Length)));
    }
}

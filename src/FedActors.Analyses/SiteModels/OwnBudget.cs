using FedActors.Analyses.Fitters.Boosting;

namespace FedActors.Analyses.SiteModels;

/// <summary>
/// Limits the rows and folds of a site's own model, so that it costs about a quarter of a run at most. Work is counted in cells:
/// rows times columns times outputs. Decision 108 gives the reasons.
/// </summary>
/// <param name="Rows">The site's training rows.</param>
/// <param name="CellsPerRow">The columns times the outputs.</param>
internal sealed record OwnBudget(int Rows, int CellsPerRow, bool GrowsTrees)
{
    private const int SampleCellsMax = 1_000_000, SampleRowsMin = 1000;

    // A cell of the sample takes about 40 bytes, and most of a small heap holds the site's table.
    private const int HeapBytesPerCell = 250;

    // The run has read all of the site's rows. A linear run needs fewer passes, and a linear model gains less from further rows.
    private const int TreeRowsDivisor = 2, LinearRowsDivisor = 4;

    // A smaller sample would cost quality, and save little beside the fixed costs of a run.
    private const int SamplePeopleMin = 25_000;

    // Each fold repeats the whole fit. Folds are added only while all fits together stay within these cells, or while the folds
    // have fewer people than this.
    private const int FoldCellsMax = 120_000, ValidationPeopleMin = 200;

    /// <inheritdoc cref="SiteModelBuilder.HeapBytes"/>
    public long HeapBytes { get; init; } = long.MaxValue;

    /// <summary>The most rows that a sample can have, whatever their labels.</summary>
    public int RowsMax
    {
        get
        {
            long cells = Math.Min(SampleCellsMax, HeapBytes / HeapBytesPerCell);
            return (int)Math.Min(Rows, Math.Max(SampleRowsMin, cells / CellsPerRow));
        }
    }

    /// <param name="people">
    /// The <see cref="CaseCount.EffectivePeople"/> in <see cref="RowsMax"/> rows. A rare outcome thus keeps more rows and folds.
    /// </param>
    public (int Rows, int Folds) Allot(int people)
    {
        people = Math.Max(1, people);
        long needed = (long)SamplePeopleMin * RowsMax / people;
        long rows = Math.Min(RowsMax, Math.Max(needed, Rows / (GrowsTrees ? TreeRowsDivisor : LinearRowsDivisor)));

        long affordable = (FoldCellsMax / ((long)people * CellsPerRow)) - 1;
        long wanted = (long)Math.Ceiling((double)ValidationPeopleMin * TrainingRows.TrialFolds / people);
        return ((int)rows, (int)Math.Min(TrainingRows.TrialFolds, Math.Max(affordable, wanted)));
    }
}

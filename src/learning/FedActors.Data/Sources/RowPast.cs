namespace FedActors.Data.Sources;

/// <summary>What a site's present rows are to the model of a run. Both functions take a line number.</summary>
/// <param name="IsUnseen">Whether the model has certainly learnt from no row of that person.</param>
/// <param name="IsNew">Whether the table has gained the row since the run.</param>
internal sealed record RowPast(Func<long, bool> IsUnseen, Func<long, bool> IsNew);

/// <summary>The test rows among which a caller looks for those that a run's model has not seen.</summary>
internal enum TestRowsOf
{
    OtherSplit,

    /// <summary>The run's own way of choosing them has been repeated on the present table.</summary>
    SameRun,

    /// <summary>The run and the caller both use the <see cref="HoldOut"/>, with the same settings.</summary>
    SharedSplit,
}

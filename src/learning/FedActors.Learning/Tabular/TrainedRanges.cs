namespace FedActors.Learning.Tabular;

/// <summary>The ranges of a model's columns, which are computed when they are first needed. It is thread-safe.</summary>
internal sealed class TrainedRanges(IEnumerable<TrainedRange> ranges)
{
    private readonly Lazy<ILookup<string, TrainedRange>> _byColumn = new(() => ranges.ToLookup(range => range.Column));

    public static TrainedRanges None { get; } = new([]);

    public IEnumerable<TrainedRange> this[string column] => _byColumn.Value[column];

    /// <summary>Returns the ranges without those of the columns whose values the user has confirmed.</summary>
    public TrainedRanges Except(IReadOnlyList<string> confirmed) => confirmed is []
        ? this
        : new(_byColumn.Value.Where(column => !DataRequest.Names(confirmed, column.Key)).SelectMany(column => column));
}

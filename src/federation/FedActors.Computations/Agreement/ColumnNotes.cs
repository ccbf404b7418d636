namespace FedActors.Computations.Agreement;

/// <summary>What the agreement can find about a column.</summary>
internal enum ColumnTopic
{
    /// <summary>The sites differ in a way that costs the run the column. A warning.</summary>
    Lost,

    /// <summary>The sites seem to spell the same levels differently. A warning.</summary>
    Respelt,

    /// <summary>The run has assumed what some cells mean. A warning.</summary>
    Assumed,

    /// <summary>The column can be a feature at no site.</summary>
    Unused,

    /// <summary>The levels belong to their sites, as a hospital's name does.</summary>
    OwnLevels,

    RareLevels,
}

/// <summary>
/// Collects what the agreement finds about columns, and words each topic once. A warning asks the user to do something. A remark
/// only records what the run does.
/// </summary>
internal sealed class ColumnNotes
{
    private readonly List<Entry> _entries = [];

    /// <summary>The remarks that concern no single column.</summary>
    public List<string> OtherRemarks { get; } = [];

    /// <param name="rest">What follows the column's name in the sentence, such as " is skipped: it is a row number".</param>
    public void Add(ColumnTopic topic, string column, string rest) => _entries.Add(new(topic, column, rest));

    public void Skip(ColumnTopic topic, string column, string reason) => Add(topic, column, $" is skipped: {reason}");

    /// <param name="expectsOwnLevels">Whether a column's levels are meant to differ between the sites.</param>
    public void AddAll(ColumnNotes other, Func<string, bool> expectsOwnLevels)
    {
        _entries.AddRange(other._entries.Where(
            entry => entry.Topic is not (ColumnTopic.Respelt or ColumnTopic.OwnLevels) || !expectsOwnLevels(entry.Column)));
        OtherRemarks.AddRange(other.OtherRemarks);
    }

    public string[] ListWarnings() => Describe(_entries.Where(entry => entry.IsWarning));

    public string[] ListRemarks() => [.. Describe(_entries.Where(entry => !entry.IsWarning)), .. OtherRemarks];

    public string DescribeColumns(IEnumerable<string> columns) =>
        string.Join("; ", Describe(_entries.Where(entry => columns.Contains(entry.Column))));

    private static string[] Describe(IEnumerable<Entry> entries) =>
    [
        .. entries.GroupBy(entry => entry.Topic).Select(topic => string.Join("; ",
            topic.GroupBy(entry => entry.Rest, entry => entry.Column).Select(same => Wording.NameColumns([.. same]) + same.Key))),
    ];

    private sealed record Entry(ColumnTopic Topic, string Column, string Rest)
    {
        public bool IsWarning => Topic is ColumnTopic.Lost or ColumnTopic.Respelt or ColumnTopic.Assumed;
    }
}

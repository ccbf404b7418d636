namespace FedActors.Computations.Agreement;

/// <summary>Merges the descriptions of a forecast's time column, which each site may spell in its own way.</summary>
internal sealed class CalendarMerge(IEnumerable<(string Site, SiteColumn Column)> found)
{
    private readonly (string Site, SiteColumn Column)[] _filled = [.. found.Where(each => !each.Column.IsEmpty)];

    /// <summary>Whether the column follows the calendar at all sites.</summary>
    public bool IsAgreed => _filled is not [] && _filled.All(each => each.Column.Calendar is not null);

    public StudyColumn Merge(string name, List<string> notes)
    {
        TimeKind[] kinds = [.. _filled.Select(each => each.Column.Calendar!.Value).Distinct()];
        string[] inUtc = [.. _filled.Where(each => each.Column.Calendar == TimeKind.Utc).Select(each => each.Site)];
        if (inUtc is not [] && kinds.Length > 1)
        {
            notes.Add($"column \"{name}\": {SchemaMerge.Have(inUtc)} times in UTC, which count as local times. If the local "
                + "hour differs, write them with their offset");
        }

        TimeKind kind = kinds switch
        {
            [var only] => only,
            _ when kinds.Contains(TimeKind.Offset) => TimeKind.Offset,
            _ => TimeKind.Clock,
        };
        return new StudyColumn(name)
        {
            IsDate = true, Calendar = kind, IsLocalTime = kind != TimeKind.Utc,
            HoldsNumbers = _filled.All(each => each.Column.Kind == ColumnKind.Number),
        };
    }
}

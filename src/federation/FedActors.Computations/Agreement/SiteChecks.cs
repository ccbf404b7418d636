namespace FedActors.Computations.Agreement;

/// <summary>What a run's sites have said about their units and labels, kept for the run's summary.</summary>
/// <param name="Reversed">The sites that have found the exported model to be worse than guessing.</param>
internal sealed record SiteChecks(Dictionary<string, ColumnMagnitude[]> Magnitudes, string[] Reversed)
{
    /// <summary>The largest <see cref="SiteTable.GroupSize"/> of any site; null if no site has groups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? GroupSize { get; init; }

    /// <summary>Whether any site holds out whole groups; null if none has said so.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasGroups { get; init; }

    /// <summary>What was found while the sites agreed on their columns; null from earlier releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Finding[]? OnTables { get; init; }

    /// <summary>What the sites have confirmed about their tables; null for nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Confirmation[]? Confirmations { get; init; }

    /// <summary>Why the masked sum of the scores did not take place, as a clause; null if nothing prevented it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SumProblem { get; init; }

    public static SiteChecks Collect(IReadOnlyList<(string Site, SiteTable Table)> sites) =>
        new(sites.ToDictionary(site => site.Site, site => site.Table.ListMagnitudes()), [])
        {
            GroupSize = sites.Max(site => site.Table.GroupSize),
            HasGroups = sites.Max(site => site.Table.HoldOut?.HasGroups),
            Confirmations = SiteTable.ListConfirmations(sites),
        };

    /// <summary>Adds the sites' reports on the exported model.</summary>
    public SiteChecks Add(IReadOnlyList<(string Site, JudgedModel Report)> reports)
    {
        Dictionary<string, ColumnMagnitude[]> magnitudes = new(Magnitudes);
        foreach ((string site, JudgedModel report) in reports.Where(each => each.Report.Magnitudes is not null))
        {
            magnitudes[site] = [.. report.Magnitudes!.OfType<ColumnMagnitude>()];
        }

        IEnumerable<Confirmation> later =
            from each in reports
            from answer in (each.Report.Confirmations ?? []).OfType<Confirmation>()
            select answer with { Site = each.Site };
        Finding[] copies = Finding.CopiedRows.Find([.. reports.Where(each => each.Report.HasCopies).Select(each => each.Site)]);
        return (copies is [] ? this : AddFindings(copies)) with
        {
            Magnitudes = magnitudes,
            Confirmations = later.Any() ? [.. later.Union(Confirmations ?? [])] : Confirmations,
            Reversed = [.. reports.Where(each => each.Report.IsReversed).Select(each => each.Site)],
            GroupSize = reports.Select(each => each.Report.GroupSize).Append(GroupSize).Max(),
            HasGroups = reports.Select(each => each.Report.HasGroups).Append(HasGroups).Max(),
        };
    }

    /// <summary>Adds what the pooled sums show. It names the columns, and so replaces what the sites have said.</summary>
    public SiteChecks Add(Finding.ClippedValues clipping) =>
        this with { OnTables = [.. (OnTables ?? []).Where(finding => finding is not Finding.ClippedValues), clipping] };

    public SiteChecks AddFindings(Finding[] more) => this with { OnTables = [.. OnTables ?? [], .. more] };

    /// <summary>Returns the findings on the sites' tables, without the answered questions.</summary>
    public Finding[] ListFindings(Schema? schema) => Finding.DropAnswered(
    [
        .. UnitCheck.Find(Magnitudes.Select(site => (site.Key, site.Value)), schema?.Columns.Select(each => each.Name) ?? []),
        .. OnTables ?? [],
    ], Confirmations);
}

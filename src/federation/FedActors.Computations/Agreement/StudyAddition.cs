namespace FedActors.Computations.Agreement;

/// <summary>What a newcomer adds to a study that has begun. <see cref="StudyGrowth"/> decides that.</summary>
/// <param name="Levels">The new classes and categories, by the study's names of their columns.</param>
internal sealed record StudyAddition(string Site, IReadOnlyDictionary<string, string[]> Levels, Finding[] Findings)
{
    public int CellMin { get; init; }

    /// <inheritdoc cref="Study.RowsPerPerson"/>
    public int RowsPerPerson { get; init; }

    public IReadOnlyList<string>? MissingWords { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Confirmation[]? Confirmations { get; init; }

    /// <summary>The site's budget after a private run; null for other runs.</summary>
    public BudgetBalance? Budget { get; init; }

    /// <summary>Appends the words that no other newcomer has brought, so every earlier level keeps its index.</summary>
    public Study Widen(Study study)
    {
        string[] ListNew(StudyColumn column) =>
            [.. Levels[column.Name].ExceptBy(column.Levels!.Select(CategoryKey.Of), CategoryKey.Of)];
        StudyColumn Append(StudyColumn column) =>
            Levels.ContainsKey(column.Name) ? column with { Levels = [.. column.Levels!, .. ListNew(column)] } : column;
        return study.AddFindings(Findings) with
        {
            Columns = [.. study.Columns.Select(Append)],
            Privacy = Budget is null ? study.Privacy : study.Privacy!.AddBudget(Site, Budget),
            Confirmations = Confirmations is null ? study.Confirmations : [.. study.Confirmations ?? [], .. Confirmations],
            CellMin = Math.Max(study.CellMin, CellMin),
            RowsPerPerson = Math.Max(study.RowsPerPerson, RowsPerPerson),
            MissingWords = MissingWords is null or [] ? study.MissingWords : [.. (study.MissingWords ?? []).Union(MissingWords)],
        };
    }
}

namespace FedActors.Analyses.StatisticalMethods.Describe;

/// <summary>Computes descriptive statistics ("Table 1") of the rows that the study analyses.</summary>
internal sealed class DescribeMethod : IAnalysisMethod
{
    public string Kind => "describe";

    public IReadOnlyList<AnalysisSetting> Settings { get; } =
    [
        new("columns", "The columns to describe. The default is the columns that the run's other analyses use, or all columns "
            + "if there is no other analysis."),
        new("by", "The column that divides the rows into groups, or \"site\" to group by site. The table shows each group and "
            + "the total."),
    ];

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        IReadOnlyList<string> columns = settings.Texts("columns");
        string[] by = settings.Has("by") ? [settings.Text("by")] : [];
        if (settings.Has("columns") && columns.Count == 0)
        {
            throw new AnalysisException("the list is empty. Specify a column, or remove the setting.") { Setting = "columns" };
        }

        string subject = columns.Count > 0 ? string.Join(", ", columns) : "the study's columns";
        return new AnalysisNeeds($"counts, means and quartiles of {subject}{(by is [var name] ? $", by {name}" : "")}", [])
        {
            OptionalColumns = [.. columns.Union(by)],
            Categorical = by,
            FollowsOtherAnalyses = columns.Count == 0,
        };
    }

    public Computation Create(AnalysisSettings settings, Study study)
    {
        StudyColumn? by = settings.Has("by") ? Find(study, "by", settings.Text("by")).AsGroups("by") : null;
        StudyColumn[] columns = settings.Has("columns")
            ? [.. settings.Texts("columns").Select(name => Find(study, "columns", name)).Distinct()]
            : [.. study.Columns.Where(column => column != by && !column.IsAuxiliary)];
        return Computation.Of(new DescribeComputation(new DescribePlan(study, columns, by)), DescribeJson.Default);
    }

    private static StudyColumn Find(Study study, string setting, string name) =>
        study.Find(name) ?? throw new AnalysisException($"there is no column \"{name}\".") { Setting = setting };
}

/// <summary>
/// The table's columns and groups. There is one group for each level of <see cref="By"/>, one for rows with a missing level,
/// and one for all rows.
/// </summary>
internal sealed record DescribePlan(Study Study, IReadOnlyList<StudyColumn> Columns, StudyColumn? By)
{
    /// <summary>The index of the overall group, which contains all rows and comes last.</summary>
    public int All => By is null ? 0 : By.Levels!.Count + 1;

    public int Groups => All + 1;

    public bool IsBySite => By?.Name == Study.SiteColumn;
}

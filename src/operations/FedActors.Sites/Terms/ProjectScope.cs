using FedActors.Core.Projects;

namespace FedActors.Sites.Terms;

/// <summary>Decides whether a run stays within its project. The command, the seed node and each site all apply it.</summary>
internal static class ProjectScope
{
    /// <summary>Returns a clause about the first term that the run exceeds, or null. It depends on no site's data.</summary>
    public static string? Excess(this Project project, RunDescription run, MethodCatalogue methods, DateTimeOffset now)
    {
        IEnumerable<string> kinds = run.Study?.Analyses.Select(analysis => analysis.Kind)
            ?? [SettingType.Kebab(run.Method.Model.Kind)];
        string? excess = project switch
        {
            _ when project.HasEnded(now) => $"ended on {project.Ends:yyyy-MM-dd}",
            { DataSet: { } set } when !set.Equals(run.Data.Set ?? SiteRequest.DefaultDataSet, StringComparison.OrdinalIgnoreCase) =>
                $"covers only the data set {set} (data.set)",
            { Sites: { } sites } when run.Sites?.Except(sites).FirstOrDefault() is { } site => $"does not include the site {site}",
            { Methods: { } known } when kinds.Except(known).FirstOrDefault() is { } kind =>
                $"does not cover the method {kind}, only {string.Join(", ", known)}",
            { RequiresMasks: true } when !run.Protection.IsMasked => "requires masks; set aggregation.encryption = secagg",
            { RequiresPrivacy: true } when run.Protection is { Privacy: null, ExamplePrivacy: null }
                && run.Study?.Privacy is null =>
                "requires differential privacy; set person-privacy, privacy or training.example-privacy",
            { Columns: { } columns } when project.ColumnOutside(run, NamedBy(run, methods)) is { } column =>
                $"does not cover the column {column}, only {string.Join(", ", columns)}",
            { Columns: not null } when run is { Study: null, Data.Columns: [] } => "covers only some columns; list them in data.columns",
            _ => null,
        };
        return excess is null ? null : SafeText.Line($"the project {project.Name} {excess}");
    }

    /// <summary>Returns the first of these columns, or of the inputs of derived ones, that the project does not list.</summary>
    public static string? ColumnOutside(this Project project, RunDescription run, IEnumerable<string> columns) =>
        project.Columns is not { } listed ? null : columns
            .SelectMany(name => DataRequest.Names(listed, name) ? [name] : JoinedName.ListColumns(name))
            .Where(name => !DataRequest.Names(run.Data.Derive?.Keys ?? [], name))
            .Concat(DerivedColumn.Parse(run.Data.Derive).SelectMany(derived => derived.Expression.Columns)
                .Select(input => input.Text))
            .FirstOrDefault(name => !DataRequest.Names(listed, name));

    private static IEnumerable<string> NamedBy(RunDescription run, MethodCatalogue methods)
    {
        // A method that is not installed here is checked at the sites, against the columns that it reads.
        AnalysisNeeds? needs = run.Study is { } plan && plan.Analyses.All(each => methods.Find(each.Kind) is not null)
            ? StudyNeeds.Of(plan, methods) : null;
        return (needs?.Columns.Concat(needs.OptionalColumns) ?? []).Where(name => !StudyNeeds.IsSite(name))
            .Concat(run.Data.Columns).Concat(run.Data.Where is { } filter ? RowFilter.Parse(filter).Columns : [])
            .Concat(new[] { run.Data.Label, run.Data.TimeColumn, needs?.SeriesColumn }.OfType<string>());
    }
}
